package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.consumers.SampleConsumerLog;
import io.replicatedlog.settings.StreamRules;
import io.replicatedlog.storage.Note;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.time.ManualTime;
import java.util.List;
import java.util.Optional;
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
    private final UnexpiredMessages unexpired = open("mail=100s,cart=100s");

    /** The spans are 0 to 1, 2 and 3. */
    @ParameterizedTest
    @CsvSource({"1", "2", "3"})
    void shouldKeepWhatHasNotExpired(long before) {
        for (long pauseMs : List.of(1_000L, 1_001L, 1_001L, 0L)) {
            sample.append("mail", "m");
            unexpired.follow(LOG);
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
        unexpired.follow(LOG);

        sample.append(Erasure.STREAM, new Erasure(streams, before).message(""));
        unexpired.follow(LOG);

        assertThat(unexpired.selections()).containsExactly(selections.split(" "));
    }

    @Test
    void shouldCountUnreadTrimmedEntriesForEverySelection() {
        List.of("other", "other", "other").forEach(stream -> sample.append(stream, "m"));
        sample.stored.trim(2);

        unexpired.follow(LOG);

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
        unexpired.follow(LOG);
        sample.stored.trim(2);

        UnexpiredMessages restarted = open("mail=100s,cart=" + age);
        restarted.follow(new UUID(1, log));

        assertThat(restarted.selections()).containsExactly(selections.split(" "));
    }

    @Test
    void shouldReadAReplacedLogAnew() {
        sample.append("mail", "m");
        unexpired.follow(LOG);
        unexpired.forget(new Erasure("mail", 1));
        long cart = sample.append("cart", "m");
        unexpired.follow(LOG);
        sample.erase(cart);

        unexpired.follow(new UUID(1, 2));

        assertThat(unexpired.selections()).containsExactly("mail");
    }

    private UnexpiredMessages open(String expire) {
        StreamRules rules = StreamRules.read(name -> Optional.of(expire).filter(any -> name.endsWith(".expire")));
        return new UnexpiredMessages(rules, sample.log.shown(), note, time);
    }
}
