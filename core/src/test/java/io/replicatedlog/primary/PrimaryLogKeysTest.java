package io.replicatedlog.primary;

import static io.replicatedlog.primary.SamplePrimary.FIRST;
import static io.replicatedlog.primary.SamplePrimary.MAX_WAITING;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.REMEMBERED;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static io.replicatedlog.primary.SamplePrimary.repeated;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.primary.PendingAppends.Outcome;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Appends that are repeated under their idempotency key. */
class PrimaryLogKeysTest {

    private final Log log = new InMemoryLog(10_000);
    private final SamplePrimary node = new SamplePrimary(log).establish(FIRST);
    private final PendingAppends pending = node.pending;

    @Test
    void shouldStoreARepeatedAppendOnce() {
        CompletableFuture<Outcome> first = node.append(keyed("k", 2, "a"));
        node.append("between", 1);
        CompletableFuture<Outcome> again = node.append(keyed("k", 3, "a"));

        node.acknowledge(1, FIRST, 2);
        assertThat(first).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(again).as("waits for its own write concern").isNotDone();
        node.acknowledge(2, FIRST, 1);
        assertThat(again).isCompletedWithValue(new Outcome(0, 3, 3, true));
        assertThat(log.end()).isEqualTo(2);
    }

    @Test
    void shouldRefuseAKeyThatWasUsedForOtherMessages() {
        node.append(keyed("k", 1, "ab", "c"));

        for (Append other : List.of(keyed("k", 1, "ab"), keyed("k", 1, "a", "bc"), keyed("k", 1, "ab", "c", ""))) {
            assertThat(catchThrowableOfType(RequestRefusedException.class, () -> node.append(other))
                            .reason())
                    .isEqualTo(Reason.KEY_REUSED);
        }
        assertThat(node.append(keyed("k", 1, "ab", "c"))).isCompletedWithValue(new Outcome(1, 1, 1, true));
        assertThat(log.end()).isEqualTo(2);
    }

    @Test
    void shouldKeepAKeyForItsTimeHoweverManyEntriesFollow() {
        node.append(keyed("k", 1, "a"));
        fill(40);
        node.acknowledge(1, FIRST, log.end());
        node.time.advance(999);
        assertThat(node.append(keyed("k", 1, "a")).join().offset()).isZero();
        node.time.advance(1);
        assertThat(node.append(keyed("k", 1, "a")).join().offset())
                .as("too old")
                .isEqualTo(41);
        fill(40);
        assertThat(node.append(keyed("k", 1, "a")).join().offset()).isEqualTo(41);
    }

    /** Commits appends with other keys. */
    private void fill(int appends) {
        for (int i = 0; i < appends; i++) {
            node.append(keyed("other" + log.end(), 1, "a"));
            node.acknowledge(1, node.primary.currentEpoch().orElseThrow(), log.end());
        }
    }

    @Test
    void shouldReadTheKeysOfEarlierEpochs() {
        node.append(keyed("lost", 1, "a"));
        node.append(keyed("several", 1, "a", "b"));
        node.append(keyed("one", 1, "c"));

        node.establish(SECOND);

        assertThat(node.append(keyed("several", 1, "a", "b")).join().offset()).isEqualTo(2);
        assertThat(node.append(keyed("one", 1, "c")).join().offset()).isEqualTo(3);
        assertThat(log.end()).isEqualTo(4);
    }

    @Test
    void shouldNotMistakeTheEndOfAnAppendForTheWholeAppend() {
        node.append(keyed("long", 1, "a", "b", "c", "d", "e", "f"));
        node.append(keyed("whole", 1, "a", "b", "c", "d"));

        node.establish(SECOND);

        assertThat(node.append(keyed("whole", 1, "a", "b", "c", "d")).join().offset())
                .isEqualTo(9);
        assertThatThrownBy(() -> node.append(keyed("long", 1, "c", "d", "e", "f")))
                .hasMessageContaining("6 other messages from offset 0");
    }

    /** An established epoch commits all entries that it started with, so their keys count like any other. */
    @Test
    void shouldAnswerRepeatedAppendsOfAnEarlierEpoch() {
        node.append(keyed("k", 1, "a"));
        node.establish(SECOND);

        CompletableFuture<Outcome> alone = node.append(keyed("k", 1, "a"));
        CompletableFuture<Outcome> two = node.append(keyed("k", 2, "a"));
        CompletableFuture<Outcome> three = node.append(keyed("k", 3, "a"));
        assertThat(alone).isCompletedWithValue(new Outcome(0, 1, 1, true));
        assertThat(two)
                .as("no secondary has acknowledged the entry in this epoch")
                .isNotDone();
        node.acknowledge(1, SECOND, 1);
        assertThat(two).isCompletedWithValue(new Outcome(0, 2, 2, true));
        assertThat(three).isNotDone();
        node.acknowledge(2, SECOND, 1);

        assertThat(three).isCompletedWithValue(new Outcome(0, 3, 3, true));
        assertThat(pending.size()).as("no append waits").isZero();
        assertThat(log.end()).isEqualTo(1);
    }

    @Test
    void shouldForgetTheKeysOfAReplacedLog() {
        node.append(keyed("k", 1, "a"));
        node.reset(new UUID(2, 2));

        node.append("first", 1);
        assertThat(node.append(keyed("k", 1, "b")).join().offset()).isEqualTo(1);
    }

    @Test
    void shouldNotRememberTheKeyOfARefusedAppend() {
        for (int i = 0; i < MAX_WAITING; i++) {
            node.append("waits", 2);
        }
        assertThatThrownBy(() -> node.append(keyed("k", 2, "a"))).isInstanceOf(RequestRefusedException.class);
        assertThatThrownBy(() -> node.append(keyed("k", 1, "x".repeat(10_000)))).isInstanceOf(LogFullException.class);

        assertThat(node.append(keyed("k", 1, "b")).join().offset()).isEqualTo(3);
    }

    @Test
    void shouldAnswerARepeatedAppendWithAnOutdatedExpectedEnd() {
        Append append = new Append("k", List.of("a".getBytes(UTF_8)), new WriteQuorum(1), OptionalLong.of(0));
        node.append(append);

        assertThat(node.append(append).join().offset()).isZero();
        assertThat(log.end()).isEqualTo(1);
    }

    @Test
    void shouldRefuseARepeatedAppendWhoseKeyMayBeForgotten() {
        fill(12);
        node.primary.followKeys();
        node.time.advance(1_001);
        node.primary.followKeys();

        assertForgotten(repeated(keyed("other1", 1, "a"), 1));
        assertForgotten(repeated(keyed("unknown", 1, "a"), 0));
        assertThat(node.append(repeated(keyed("unknown", 1, "a"), 12)).join().offset())
                .as("all keys behind the forgotten ones are known")
                .isEqualTo(12);
        assertThat(node.append(repeated(keyed("unknown", 1, "a"), 12)).join().offset())
                .isEqualTo(12);
    }

    /** Messages without a key leave no key to forget. */
    @Test
    void shouldAcceptARepeatedAppendIfNoKeyWasForgotten() {
        for (int i = 0; i < 10; i++) {
            node.append("other", 1);
        }

        assertThat(node.append(repeated(keyed("k", 1, "a"), 0)).join().offset()).isEqualTo(10);
    }

    @Test
    void shouldRefuseARepeatedAppendWhoseKeyIsTooOld() {
        node.append(keyed("k", 1, "a"));
        node.acknowledge(1, FIRST, 1);
        node.time.advance(1_000);

        assertForgotten(repeated(keyed("k", 1, "a"), 0));
        assertThat(node.append(repeated(keyed("new", 1, "a"), 1)).join().offset())
                .isEqualTo(1);
    }

    @Test
    void shouldRefuseAKeyThatItHasNotReadAfterAFailover() {
        fill(6);
        node.acknowledge(1, FIRST, 6);
        node.time.advance(1_000);
        fill(6);
        node.ages.store();
        SamplePrimary next = node.another(0).establish(SECOND);
        next.acknowledge(1, SECOND, 12);

        assertForgotten(next, repeated(keyed("other1", 1, "a"), 1));
        assertThat(next.append(repeated(keyed("other6", 1, "a"), 1)).join().offset())
                .as("a known key counts although others were forgotten")
                .isEqualTo(6);
        assertThat(next.append(repeated(keyed("new", 1, "a"), 6)).join().offset())
                .isEqualTo(12);
    }

    @Test
    void shouldKnowAllKeysOfAShortLogAfterAFailover() {
        node.append(keyed("k", 1, "a"));

        SamplePrimary next = new SamplePrimary(log).establish(SECOND);

        assertThat(next.append(repeated(keyed("new", 1, "a"), 0)).join().offset())
                .isEqualTo(1);
    }

    @Test
    void shouldForgetTheKeysOfTrimmedEntries() {
        node.append(keyed("k", 1, "a"));
        node.append("other", 1);
        log.trim(1);
        assertForgotten(repeated(keyed("k", 1, "a"), 0));

        node.establish(SECOND);

        assertForgotten(repeated(keyed("k", 1, "a"), 0));
        assertThat(node.append(repeated(keyed("new", 1, "a"), 1)).join().offset())
                .isEqualTo(2);
    }

    /** The client knows the end of a replaced log, so the append may be at any offset of this one. */
    @Test
    void shouldNotTrustAnOffsetOfAReplacedLog() {
        for (int i = 0; i < 6; i++) {
            node.append("of the log before", 1);
        }
        node.acknowledge(1, FIRST, 6);
        node.reset(new UUID(2, 2));

        assertThat(node.append(repeated(keyed("k", 1, "a"), 6)).join().offset()).isZero();
        for (int i = 0; i < 6; i++) {
            node.append("other", 1);
        }
        log.trim(1);
        assertForgotten(repeated(keyed("k", 1, "a"), 6));
        assertForgotten(repeated(keyed("k", 1, "a"), 8));
        assertThat(node.append(repeated(keyed("k", 1, "a"), 7)).join().offset()).isEqualTo(7);
    }

    private void assertForgotten(Append repeated) {
        assertForgotten(node, repeated);
    }

    private static void assertForgotten(SamplePrimary node, Append repeated) {
        long end = node.log.end();
        assertThat(catchThrowableOfType(RequestRefusedException.class, () -> node.append(repeated))
                        .reason())
                .isEqualTo(Reason.KEY_FORGOTTEN);
        assertThat(node.log.end()).isEqualTo(end);
    }

    @Test
    @Timeout(30)
    void shouldAnswerTenThousandRepeatedAppendsOfAnEarlierEpoch() {
        int clients = 10_000;
        SamplePrimary busy =
                new SamplePrimary(new InMemoryLog(10_000), IdentityStore.inMemory(NODE), REMEMBERED, clients);
        busy.establish(FIRST).append(keyed("k", 1, "a"));
        busy.establish(SECOND);
        List<CompletableFuture<Outcome>> repeated = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            repeated.add(busy.append(keyed("k", 2, "a"), i));
        }
        assertThat(busy.pending.size()).isEqualTo(clients);

        busy.pending.expire(clients / 2);
        assertThat(repeated.subList(0, clients / 2))
                .allSatisfy(one -> assertThat(one).isCompletedWithValue(new Outcome(0, 2, 1, false)));
        busy.acknowledge(1, SECOND, 1);

        assertThat(repeated.subList(clients / 2 + 1, clients))
                .allSatisfy(one -> assertThat(one).isCompletedWithValue(new Outcome(0, 2, 2, true)));
        assertThat(busy.pending.size()).isZero();
        assertThat(busy.pending.nextDeadlineMs()).isEmpty();
    }
}
