package io.replicatedlog.idempotency;

import static io.replicatedlog.primary.SamplePrimary.LOG_ID;
import static io.replicatedlog.primary.SamplePrimary.MEMBERS;
import static io.replicatedlog.primary.SamplePrimary.NODE;
import static io.replicatedlog.primary.SamplePrimary.SECOND;
import static io.replicatedlog.primary.SamplePrimary.URL;
import static io.replicatedlog.primary.SamplePrimary.keyed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.logging.Level.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.ElectionResult;
import io.replicatedlog.primary.ManualExecutor;
import io.replicatedlog.primary.PendingReads;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.SampleNodes;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.SampleStreams;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A new primary accepts appends before it has read the used idempotency keys. */
class KeyReaderTest {

    private static final Epoch THIRD = new Epoch(LOG_ID, 3);

    /** Enough entries for several pages. */
    private static final int ENTRIES = 2_500;

    private final Log stored = new InMemoryLog(10_000_000);
    private final CommittedOffset committed = new CommittedOffset(0);
    private final ManualExecutor background = new ManualExecutor();
    private Runnable beforeRead = () -> {};
    private Runnable afterRead = () -> {};
    private final PrimaryLog primary = new PrimaryLog(
            interrupted(),
            IdentityStore.inMemory(NODE),
            SampleNodes.pending(3, committed),
            new PendingReads(1, Runnable::run),
            SampleStreams.of(new InMemoryLog(1), committed),
            new PrimaryLog.Settings(URL, 10, new IdempotencyWindow.Limits(100_000, 1_000), SampleStreams.MOST),
            new ManualTime(),
            background);

    /** The log with hooks: a test runs the actions of another thread before or after the next read. */
    private Log interrupted() {
        return (Log) Proxy.newProxyInstance(
                Log.class.getClassLoader(), new Class<?>[] {Log.class}, (proxy, method, args) -> {
                    boolean isRead = method.getName().equals("read");
                    Runnable before = beforeRead;
                    Runnable after = afterRead;
                    if (isRead) {
                        beforeRead = () -> {};
                        afterRead = () -> {};
                        before.run();
                    }
                    try {
                        return method.invoke(stored, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        if (isRead) {
                            after.run();
                        }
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

        assertThat(append("")).isEqualTo(ENTRIES);
        assertRefused("key0");
        assertRefused("new");
        background.run();

        assertThat(append("key0")).isZero();
        assertThat(append("key2499")).isEqualTo(2_499);
        assertThat(append("new")).isEqualTo(ENTRIES + 1);
        assertThat(append("new")).isEqualTo(ENTRIES + 1);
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

    /** The first epoch reads entries that another primary replaces before the second one starts. */
    @Test
    void shouldForgetKeysOfEntriesThatWereReplacedDuringTheRead() {
        store(3);
        committed.raise(1);
        start(new Epoch(LOG_ID, 1), 2);
        afterRead = () -> {
            primary.stepDown("over");
            stored.truncate(1);
            stored.append(2, 0, "other".getBytes(UTF_8), List.of("message".getBytes(UTF_8)));
            establish(THIRD);
        };
        background.run();

        assertThat(append("key0")).isZero();
        assertThat(append("other")).isEqualTo(1);
        assertThat(append("key1")).as("the entry was replaced").isEqualTo(2);
    }

    private void start(Epoch currentEpoch, int followersNeeded) {
        primary.start(new ElectionResult(currentEpoch, MEMBERS, followersNeeded, false));
    }

    @Test
    void shouldReadNoKeysAgainIfItHasFollowedTheLog() {
        store(ENTRIES);
        committed.raise(ENTRIES);
        primary.followKeys();
        background.run();

        establish(SECOND);

        assertThat(background.size()).isZero();
        assertThat(append("key7")).isEqualTo(7);
        assertThat(append("new")).isEqualTo(ENTRIES);
    }

    @Test
    void shouldFollowOnlyCommittedEntries() {
        store(3);
        committed.raise(2);
        primary.followKeys();
        background.run();
        stored.truncate(2);

        establish(SECOND);
        background.run();

        assertThat(append("key1")).isEqualTo(1);
        assertThat(append("key2")).as("the entry was truncated").isEqualTo(2);
    }

    @Test
    void shouldLogAFailureOnceAndRetry() {
        store(1);
        try (LogLines lines = new LogLines(KeyReader.class)) {
            Runnable fails = () -> {
                throw StorageException.failed("The disk does not answer", new IOException("an I/O error"));
            };
            beforeRead = fails;
            establish(SECOND);
            background.run();
            beforeRead = fails;
            assertRefused("key0");
            background.run();
            assertThat(lines.at(WARNING)).singleElement().asString().contains("The disk does not answer");

            assertRefused("key0");
            background.run();

            assertThat(append("key0")).isZero();
        }
    }
}
