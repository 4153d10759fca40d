package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.policy.SampleRules;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.storage.Note;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.time.ManualTime;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The streams mail and cart expire after 100 s, so a span collects the messages of one second. */
class UnexpiredMessagesTest {

    private static final UUID LOG = new UUID(1, 1);

    private final SampleConsumerLog sample = new SampleConsumerLog();
    private final ManualTime time = new ManualTime();
    private final Note note = Note.inMemory();
    private final UnexpiredMessages unexpired = open();
    private final StreamRules rules = expiring("mail=100s,cart=100s");

    /** The spans are 0 to 1, 2 and 3. */
    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void shouldKeepWhatHasNotExpired(long before) {
        for (long pauseMs : List.of(1_000L, 1_001L, 1_001L, 0L)) {
            sample.append("mail", "m");
            unexpired.follow(LOG, rules);
            time.advance(pauseMs);
        }

        unexpired.joinBelow("mail", before);
        unexpired.forget(new Erasure("mail", before));

        assertThat(unexpired.first("mail")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"mail, 2, cart", "m*, 2, cart", "mail, 0, cart mail", "mail-1, 2, cart mail"})
    void shouldForgetOnlyWhatAnErasureInTheLogCovers(String streams, long before, String selections) {
        sample.append("mail", "m");
        sample.append("cart", "m");
        unexpired.follow(LOG, rules);

        sample.append(Erasure.STREAM, new Erasure(streams, before).message(""));
        unexpired.follow(LOG, rules);

        assertThat(unexpired.selections()).containsExactly(selections.split(" "));
    }

    @Test
    void shouldCountUnreadTrimmedEntriesForEverySelection() {
        List.of("other", "other", "other").forEach(stream -> sample.append(stream, "m"));
        sample.stored.trim(2);

        unexpired.follow(LOG, rules);

        assertThat(unexpired.selections()).containsExactly("cart", "mail");
        assertThat(unexpired.first("mail")).isZero();
        unexpired.forget(new Erasure("mail", 1));
        assertThat(unexpired.first("mail")).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 100s, mail", "2, 100s, cart mail", "1, 200s, cart mail"})
    void shouldTrustItsNoteOnlyForTheSameLogAndRules(long log, String age, String selections) {
        sample.append("mail", "m");
        sample.append("other", "m");
        unexpired.follow(LOG, rules);
        sample.stored.trim(2);

        UnexpiredMessages restarted = open();
        restarted.follow(new UUID(1, log), expiring("mail=100s,cart=" + age));

        assertThat(restarted.selections()).containsExactly(selections.split(" "));
    }

    @Test
    void shouldReadAReplacedLogAnew() {
        sample.append("mail", "m");
        unexpired.follow(LOG, rules);
        unexpired.forget(new Erasure("mail", 1));
        long cart = sample.append("cart", "m");
        unexpired.follow(LOG, rules);
        sample.erase(cart);

        unexpired.follow(new UUID(1, 2), rules);

        assertThat(unexpired.selections()).containsExactly("mail");
    }

    @Test
    void shouldKeepWhatItKnowsOfTrimmedEntriesWhenTheRulesChange() {
        sample.append("mail", "m");
        sample.append("other", "m");
        unexpired.follow(LOG, rules);
        sample.stored.trim(2);
        sample.append("note", "m");

        unexpired.follow(LOG, expiring("mail=100s,cart=100s,note=100s"));

        assertThat(unexpired.selections()).containsExactly("mail", "note");
        assertThat(unexpired.first("note"))
                .as("a new rule may have trimmed messages")
                .isZero();
    }

    private UnexpiredMessages open() {
        return new UnexpiredMessages(sample.log.shown(), note, time);
    }

    private static StreamRules expiring(String expire) {
        return SampleRules.of(Map.of("replicatedlog.expire", expire)).streams();
    }
}
