package io.replicatedlog.election;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.messages;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.election.TakeOver.Source;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.CallSize;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.VoteRequest;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.secondary.VoteLifetime;
import io.replicatedlog.time.ManualTime;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies of the log of another member. An entry is written as its epoch and its message: {@code 1a}. */
class TakeOverTest {

    private static final int ONE_ENTRY = 1;
    private static final URI URL = URI.create("http://another:8080");

    /** The epoch of the election. */
    private static final long EPOCH = 9;

    private Log own = new InMemoryLog(Long.MAX_VALUE);
    private Log other = new InMemoryLog(Long.MAX_VALUE);

    // --- equal logs

    /** The other log may be shorter: it is more up to date if it has matched a later epoch. */
    @ParameterizedTest
    @CsvSource({
        "'', 1a 1b 3c",
        "1a 1b 2x 2y 2z, 1a 1b 3c",
        "1a 1b 1x 1y, 1a 1b",
        "1x, ''",
        "1a 1x 1y 1z, 1a 2b",
        "1x 1y 1z, 2a",
    })
    void shouldMakeTheLogEqualToTheOther(String ownEntries, String otherEntries) {
        own = log(ownEntries);
        other = log(otherEntries);

        takeOver();

        assertThat(list(own)).isEqualTo(list(other));
    }

    @Test
    void shouldFetchOnlyMissingEntries() {
        own = log("1a 1b");
        other = log("1a 1b 1c 2d");
        List<Long> fetched = new ArrayList<>();

        run(
                own,
                (from, previousEpoch, maxBytes) -> {
                    fetched.add(from);
                    return source(other, ONE_ENTRY).read(from, previousEpoch, maxBytes);
                },
                position(other));

        assertThat(list(own)).isEqualTo(list(other));
        assertThat(fetched).containsExactly(2L, 3L);
    }

    @Test
    void shouldFetchNothingIfTheLogsAreEqual() {
        own = log("1a");

        run(
                own,
                (from, previousEpoch, maxBytes) -> {
                    throw new AssertionError("a fetch");
                },
                position(log("1a")));

        assertThat(messages(own)).containsExactly("a");
    }

    @Test
    void shouldForceTheCopy() {
        other = log("1a 1b");
        AtomicLong forcedAt = new AtomicLong(-1);
        Log forced = new ForwardingLog(own) {
            @Override
            public long force() {
                forcedAt.set(end());
                return super.force();
            }
        };

        run(forced, source(other, ONE_ENTRY), position(other));

        assertThat(forcedAt).hasValue(2);
    }

    @Test
    void shouldFetchSmallerPagesAfterTimeouts() {
        other = log("1a 1b");
        List<Integer> sizes = new ArrayList<>();

        run(
                own,
                (from, previousEpoch, maxBytes) -> {
                    sizes.add(maxBytes);
                    if (maxBytes > 200_000) {
                        throw new UncheckedIOException(new SocketTimeoutException("no answer in time"));
                    }
                    return source(other, ONE_ENTRY).read(from, previousEpoch, maxBytes);
                },
                position(other));

        assertThat(list(own)).isEqualTo(list(other));
        assertThat(sizes).containsExactly(1_000_000, 500_000, 250_000, 125_000, 250_000, 125_000);
    }

    // --- failures

    @Test
    void shouldNotTruncateCommittedEntries() {
        own = log("1a 1b 1c");
        other = log("2x");

        assertThatThrownBy(() -> run(own, candidate(own, 2), source(other, ONE_ENTRY), position(other)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("Everything below offset 2 is committed");

        assertThat(messages(own)).containsExactly("a", "b", "c");
    }

    @Test
    void shouldStopAfterAVoteInAHigherEpoch() {
        own = log("1a");
        other = log("1a 1b 1c");
        Replica replica = candidate(own, 0);

        assertThatThrownBy(() -> run(
                        own,
                        replica,
                        beforeSecondFetch(() -> replica.vote(new VoteRequest(
                                new Vote(EPOCH + 1, new UUID(7, 7)), URL, Optional.empty(), Optional.empty()))),
                        position(other)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("was given up");

        assertThat(messages(own)).containsExactly("a", "b");
    }

    @Test
    void shouldTruncateNothingIfTheSourceHasLostEntries() {
        own = log("1a 1b 1c 3d");
        other = log("1a 1b 1c 3d 3e");
        LogPosition reported = position(other);
        for (long left = own.end(); left >= 0; left--) {
            other.truncate(left);

            assertThatThrownBy(() -> run(own, source(other, ONE_ENTRY), reported))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("had 5 entries, and now has none from offset " + left);

            assertThat(messages(own)).as("%d are left", left).containsExactly("a", "b", "c", "d");
        }
    }

    @Test
    void shouldKeepTheFetchedEntriesIfTheSourceLosesTheOthers() {
        other = log("1a 1b 1c");

        assertThatThrownBy(() -> run(own, beforeSecondFetch(() -> other.truncate(1)), position(other)))
                .isInstanceOf(IllegalStateException.class);

        assertThat(messages(own)).containsExactly("a");
    }

    @Test
    void shouldTruncateNothingIfTheSourceRejectsOffsetZero() {
        own = log("1a");

        assertThatThrownBy(() -> run(
                        own,
                        (from, previousEpoch, maxBytes) -> {
                            throw new MismatchException(7, 7);
                        },
                        position(log("2b"))))
                .isInstanceOf(IllegalStateException.class);

        assertThat(messages(own)).containsExactly("a");
    }

    @Test
    void shouldStoreNothingOnceTheCopyIsNotWanted() {
        other = log("1a 1b 1c");
        AtomicBoolean isWanted = new AtomicBoolean(true);
        Deque<Runnable> tasks = new ArrayDeque<>();
        CompletableFuture<Records> page = new CompletableFuture<>();

        CompletableFuture<Boolean> done = new TakeOver(
                        EPOCH,
                        own,
                        candidate(own, 0),
                        (from, previousEpoch, maxBytes) -> page,
                        position(other),
                        new CallSize(1_000),
                        tasks::add,
                        isWanted::get,
                        missing -> {})
                .run()
                .toCompletableFuture();
        isWanted.set(false);
        page.complete(other.read(0, 3, 1_000));
        tasks.poll().run();

        assertThat(done.join()).isFalse();
        assertThat(own.end()).isZero();
    }

    // --- trimmed logs

    @ParameterizedTest
    @CsvSource({"1a, 1a 1b 1c 1d, 3", "1a 2x 2y 2z, 1a 1b 1c 3d, 3", "1a, 1a 1b 1c, 3"})
    void shouldRestartAtTheStartOfTheOtherLogIfItLacksTheEntryBefore(
            String ownEntries, String otherEntries, long start) {
        own = log(ownEntries);
        other = log(otherEntries);
        other.trim(start);

        takeOver();

        assertThat(own.start()).isEqualTo(start);
        assertThat(own.epochBefore(start)).isEqualTo(1);
        assertThat(list(own)).isEqualTo(list(other));
    }

    @Test
    void shouldKeepItsOwnStartIfItHasTheEntryBeforeTheOther() {
        own = log("1a 1b 1c");
        other = log("1a 1b 1c 1d");
        own.trim(1);
        other.trim(2);

        takeOver();

        assertThat(own.start()).isEqualTo(1);
        assertThat(messages(own)).containsExactly("b", "c", "d");
    }

    @ParameterizedTest
    @CsvSource({"1a", "1a 3x 3y"})
    void shouldFailIfTheOtherLogEndsOrDiffersBelowItsOwnStart(String otherEntries) {
        own = log("1a 1b 1c");
        own.trim(2);
        other = log(otherEntries);

        assertThatThrownBy(this::takeOver).isInstanceOf(IllegalStateException.class);

        assertThat(messages(own)).containsExactly("c");
    }

    private void takeOver() {
        run(own, source(other, ONE_ENTRY), position(other));
    }

    /** Sends one entry of the other log for each fetch; the task runs before the second one. */
    private Source beforeSecondFetch(Runnable task) {
        AtomicInteger fetches = new AtomicInteger();
        return (from, previousEpoch, maxBytes) -> {
            if (fetches.incrementAndGet() == 2) {
                task.run();
            }
            return source(other, ONE_ENTRY).read(from, previousEpoch, maxBytes);
        };
    }

    /** Answers as another node would. */
    static Source source(Log log, int maxBytes) {
        Replica replica = candidate(log, 0);
        return (from, previousEpoch, wanted) ->
                CompletableFuture.completedFuture(replica.read(from, previousEpoch, Math.min(wanted, maxBytes)));
    }

    /** The replica of a node that has voted for itself in the epoch. */
    private static Replica candidate(Log log, long committed) {
        UUID node = new UUID(1, 1);
        IdentityStore identity = IdentityStore.inMemory(node);
        identity.update(before -> before.voted(new Vote(EPOCH, node)));
        return new Replica(
                log,
                identity,
                new CommittedOffset(committed),
                () -> {},
                Replica.Listener.NONE,
                new Random(1),
                new Replica.ReorderBounds(1, 1),
                VoteLifetime.NONE,
                new ManualTime());
    }

    /** Copies the whole log on this thread. */
    static void run(Log log, Source source, LogPosition position) {
        run(log, candidate(log, 0), source, position);
    }

    private static void run(Log log, Replica replica, Source source, LogPosition position) {
        Deque<Runnable> tasks = new ArrayDeque<>();
        CompletableFuture<Boolean> done = new TakeOver(
                        EPOCH,
                        log,
                        replica,
                        source,
                        position,
                        new CallSize(1_000_000),
                        tasks::add,
                        () -> true,
                        missing -> {})
                .run()
                .toCompletableFuture();
        while (!tasks.isEmpty()) {
            tasks.poll().run();
        }
        try {
            assertThat(done.join()).isTrue();
        } catch (CompletionException e) {
            throw (RuntimeException) e.getCause();
        }
    }

    static LogPosition position(Log log) {
        long end = log.end();
        long lastEpoch = log.epochBefore(end);
        return new LogPosition(
                new UUID(1, 1), 0, Optional.empty(), lastEpoch, end, lastEpoch, 0, true, Optional.empty());
    }

    private static Log log(String entries) {
        Log log = new InMemoryLog(Long.MAX_VALUE);
        for (String entry : entries.isEmpty() ? new String[0] : entries.split(" ")) {
            append(log, Long.parseLong(entry.substring(0, 1)), entry.substring(1));
        }
        return log;
    }
}
