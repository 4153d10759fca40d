package io.replicatedlog.idempotency;

import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.MEMBERS;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.URL;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.aging.SampleAges;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.primary.ManualExecutor;
import io.replicatedlog.primary.PendingReads;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.SampleNodes;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.FaultyStore;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.time.ManualTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A primary stores no append with a key on a guess, and reads the keys while the log changes. */
class UnavailableKeysTest {

    private static final Epoch THIRD = new Epoch(LOG_ID, 3);

    /** Enough entries for several pages. */
    private static final int ENTRIES = 2_500;

    private final Log stored = new InMemoryLog(100_000_000);
    private final CommittedOffset committed = new CommittedOffset(0);
    private final ManualExecutor background = new ManualExecutor();
    private final FaultyStore store = new FaultyStore();
    private final ManualTime time = new ManualTime();
    private Runnable beforeRead = () -> {};
    private final PrimaryLog primary = new PrimaryLog(
            interrupted(),
            IdentityStore.inMemory(NODE),
            SampleNodes.pending(3, committed),
            new PendingReads(1, Runnable::run),
            SampleStreams.of(new InMemoryLog(1), committed),
            new UsedKeys.Place(store, new KeyLimits(100, 1_000_000), SampleAges.none(), background),
            new PrimaryLog.Settings(URL, 10, SampleStreams.MOST),
            time);

    /** The log with hooks: a test runs the actions of another thread before the next read. */
    private Log interrupted() {
        return (Log) Proxy.newProxyInstance(
                Log.class.getClassLoader(), new Class<?>[] {Log.class}, (proxy, method, args) -> {
                    boolean isRead = method.getName().equals("read");
                    Runnable before = beforeRead;
                    if (isRead) {
                        beforeRead = () -> {};
                        before.run();
                    }
                    try {
                        return method.invoke(stored, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void store(int entries) {
        for (int i = 0; i < entries; i++) {
            stored.append(1, 0, ("key" + i).getBytes(UTF_8), List.of("message".getBytes(UTF_8)));
        }
    }

    private void establish(Epoch currentEpoch) {
        primary.start(new ElectionResult(currentEpoch, MEMBERS, 0, false));
        primary.establish();
    }

    /** @return the offset of the entry */
    private long append(String key) {
        return primary.append(keyed(key, 1, "message"), Long.MAX_VALUE, Optional.empty())
                .outcome()
                .toCompletableFuture()
                .join()
                .offset();
    }

    private void assertRefused(String key) {
        assertThat(catchThrowableOfType(RequestRefusedException.class, () -> append(key))
                        .reason())
                .isEqualTo(Reason.READ_ONLY);
    }

    @Test
    void shouldAcceptAppendsWithAKeyOnceAllKeysAreRead() {
        store(ENTRIES);
        establish(SECOND);
        beforeRead = () -> time.advance(1_000);

        assertThat(append("")).isEqualTo(ENTRIES);
        assertRefused("key0");
        background.run();

        assertThat(append("key0")).isZero();
        assertThat(append("key2499")).isEqualTo(2_499);
        assertThat(append("new")).isEqualTo(ENTRIES + 1);
        assertThat(append("new")).isEqualTo(ENTRIES + 1);
    }

    @Test
    void shouldBuildADamagedIndexAgain() {
        store(ENTRIES);
        establish(SECOND);
        assertThat(append("new")).isEqualTo(ENTRIES);

        store.damage();

        assertRefused("key0");
        assertThat(append("key0")).isZero();
        assertThat(append("new")).isEqualTo(ENTRIES);
    }

    @Test
    void shouldRejectKeysWhileTheIndexCannotBeRead() {
        store(ENTRIES);
        establish(SECOND);
        assertThat(append("key1")).isEqualTo(1);

        store.setUnreadable(true);
        assertRefused("key0");
        assertRefused("key0");
        assertThat(primary.isKeyIndexFailing()).isTrue();
        store.setUnreadable(false);
        time.advance(1_000);

        assertThat(append("key0")).isZero();
        assertThat(primary.isKeyIndexFailing()).isFalse();
    }

    @Test
    void shouldKeepKeysOnTheHeapWhileTheIndexCannotBeSaved() {
        store(ENTRIES);
        store.setFull(true);
        establish(SECOND);

        assertThat(append("key0")).isZero();
        assertThat(primary.isKeyIndexFailing()).isTrue();
        store.setFull(false);
        time.advance(1_000);
        primary.followKeys();
        background.run();

        assertThat(primary.isKeyIndexFailing()).isFalse();
        assertThat(append("key0")).isZero();
    }

    @Test
    void shouldRejectNewKeysBeyondThoseThatTheHeapMayHold() {
        establish(SECOND);
        int most = new KeyLimits(100, 1).mostUnsaved();
        for (int i = 0; i < most; i++) {
            append("uncommitted" + i);
        }

        assertThat(catchThrowableOfType(RequestRefusedException.class, () -> append("new"))
                        .reason())
                .isEqualTo(Reason.TOO_MANY_WAITING);
        assertThat(append("uncommitted0")).isZero();
        committed.raise(most);
        background.run();

        assertThat(append("new")).isEqualTo(most);
        assertThat(append("uncommitted0")).isZero();
    }

    @Test
    void shouldRefuseOtherMessagesWithAKeyOfAnEarlierEpoch() {
        store(1);
        establish(SECOND);
        background.run();

        assertThat(catchThrowableOfType(
                                RequestRefusedException.class,
                                () -> primary.append(keyed("key0", 1, "another"), Long.MAX_VALUE, Optional.empty()))
                        .reason())
                .isEqualTo(Reason.KEY_REUSED);
    }

    @Test
    void shouldContinueAtTheStartOfALogThatIsTrimmedMeanwhile() {
        store(ENTRIES);
        establish(SECOND);
        beforeRead = () -> stored.trim(1_200);
        background.run();

        assertThat(append("key1200")).isEqualTo(1_200);
        assertThat(append("key1199")).as("trimmed, and another append").isEqualTo(ENTRIES);
    }

    @Test
    void shouldForgetTheKeysOfEntriesThatAnotherPrimaryHasReplaced() {
        establish(new Epoch(LOG_ID, 1));
        List.of("key0", "key1", "key2").forEach(this::append);
        primary.stepDown("over");
        stored.truncate(1);
        stored.append(2, 0, "other".getBytes(UTF_8), List.of("message".getBytes(UTF_8)));

        establish(THIRD);

        assertThat(append("key0")).isZero();
        assertThat(append("other")).isEqualTo(1);
        assertThat(append("key1")).as("the entry was replaced").isEqualTo(2);
    }

    @Test
    void shouldReadNoKeysAgainIfItHasFollowedTheLog() {
        store(ENTRIES);
        establish(SECOND);
        primary.stepDown("over");
        primary.followKeys();
        background.run();
        establish(THIRD);

        beforeRead = () -> time.advance(1_000);

        assertThat(append("new")).isEqualTo(ENTRIES);
        assertThat(time.nowMs()).isEqualTo(new ManualTime().nowMs());
    }
}
