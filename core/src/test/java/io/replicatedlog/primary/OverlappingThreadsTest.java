package io.replicatedlog.primary;

import static io.replicatedlog.primary.SampleNodes.secondary;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.ReadIndex;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.UnaskedPeer;
import io.replicatedlog.time.Backoff;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import io.replicatedlog.tracing.Tracing;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Overlapping calls on real threads. No heartbeat wakes the replicator, so a lost wake-up stops it for good. */
class OverlappingThreadsTest {

    private static final int BURSTS = Integer.getInteger("bursts", 30);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Random random = new Random();
    private final SamplePrimary node =
            new SamplePrimary(new InMemoryLog(Long.MAX_VALUE)).establish(SamplePrimary.FIRST);
    private final Secondary peer = new Secondary();

    /** Blocks its caller, buffers early batches, and loses some calls and answers. */
    private final class Secondary implements UnaskedPeer {
        private final AtomicInteger calls = new AtomicInteger();
        private final AtomicInteger mostCalls = new AtomicInteger();
        private final TreeMap<Long, Long> buffered = new TreeMap<>();
        private long end;

        @Override
        public CompletionStage<Acknowledgement> replicate(Batch batch) {
            mostCalls.accumulateAndGet(calls.incrementAndGet(), Math::max);
            try {
                travel();
                long held = store(batch);
                travel();
                return CompletableFuture.completedFuture(new Acknowledgement(new UUID(9, 1), held, 0));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            } finally {
                calls.decrementAndGet();
            }
        }

        private void travel() throws IOException {
            LockSupport.parkNanos(1_000_000 + random.nextInt(6_000_000));
            if (random.nextInt(40) == 0) {
                throw new IOException("reset");
            }
        }

        private synchronized long store(Batch batch) {
            buffered.merge(batch.records().first(), batch.records().end(), Math::max);
            while (!buffered.isEmpty() && buffered.firstKey() <= end) {
                end = Math.max(end, buffered.pollFirstEntry().getValue());
            }
            return end;
        }

        @Override
        public void abort() {}
    }

    private static final class NoListener implements SecondaryReplicator.Listener {
        @Override
        public void acknowledged(Member member) {}

        @Override
        public void notFollowing(Member member) {}

        @Override
        public void fenced(Epoch over, ReplicationRefusedException by) {}
    }

    @AfterEach
    void stop() throws InterruptedException {
        timer.shutdownNow();
        threads.shutdownNow();
        assertThat(threads.awaitTermination(10, SECONDS)).isTrue();
    }

    @Test
    void shouldDeliverEachBurstAndConfirmEachRead() {
        SecondaryReplicator replicator = replicator();

        for (int burst = 0; burst < BURSTS; burst++) {
            for (int i = random.nextInt(12); i >= 0; i--) {
                node.append("entry", 1);
                node.primary.force();
                replicator.appended();
                LockSupport.parkNanos(random.nextInt(2_000_000));
            }
            if (random.nextInt(5) == 0) {
                replicator.reset();
            }
            CompletableFuture<ReadIndex> read = node.primary.readIndex(60_000).toCompletableFuture();
            replicator.wake();

            await().pollInterval(Duration.ofMillis(2)).pollInSameThread().until(() -> {
                synchronized (node.primary) { // guards the queue of answers
                    node.answers.run();
                }
                return read.isDone() && node.primary.held(secondary(1)) == node.log.end();
            });
            assertThat(read).isCompleted();
        }

        assertThat(peer.mostCalls.get()).isBetween(2, LinkPace.MAX_CALLS);
    }

    private SecondaryReplicator replicator() {
        Scheduler scheduler = (delayMs, task) -> {
            Future<?> scheduled = timer.schedule(task, delayMs, MILLISECONDS);
            return () -> scheduled.cancel(false);
        };
        return new SecondaryReplicator(
                secondary(1),
                peer,
                node.primary,
                new ReplicationProgress(
                        new ReplicationProgress.Limits(100, 100_000, 60_000, 60_000), new Backoff(2, 10), random),
                200_000,
                1_000,
                new SecondaryReplicator.Services(
                        threads, threads, scheduler, Clock.SYSTEM, node.ids, Tracing.none(), new NoListener()),
                SecondaryReplicator.Meters.NONE);
    }
}
