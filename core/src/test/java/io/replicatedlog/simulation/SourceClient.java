package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Excerpt;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ReadRequest;
import io.replicatedlog.reading.TimeRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A client that reads the log or a stream until the end of the run, with a cursor or with one read after the other. It
 * continues at any node when its process has ended. {@link ReadInvariants} checks what it receives.
 */
final class SourceClient {

    private static final long RECONNECT_MS = 300;

    /** Longer than the recovery, so that only a new entry ends a wait after the last fault. */
    private static final long FOR_EVER_MS = 3_600_000;

    /** Names, and prefixes with a star. */
    private static final List<String> STREAMS = List.of("s3", "s4", "s5", "r1", "t2", "r*", "t*");

    private final Cluster cluster;
    private final Run run;
    private final boolean follows;
    private final String stream;
    private final ReadLevel level;
    private final ReadInvariants invariants;
    private Node node;
    private int process;
    private boolean isConnected;

    /** Counts the connections: a step of an earlier one must not run beside those of the present one. */
    private int connection;

    SourceClient(boolean follows, Cluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
        this.follows = follows;
        this.stream = run.kind.hasStreams() && run.random.nextBoolean()
                ? STREAMS.get(run.random.nextInt(STREAMS.size()))
                : "";
        this.level = stream.isEmpty() && run.random.nextInt(3) > 0 ? ReadLevel.LOCAL : ReadLevel.COMMITTED;
        this.invariants = new ReadInvariants(stream, level, cluster, run);
    }

    void stayConnected() {
        if (!isConnected()) {
            node = cluster.primary().filter(any -> run.random.nextBoolean()).orElseGet(cluster::randomNode);
            process = node.machine.incarnation();
            isConnected = node.isUp();
            connection++;
            invariants.connected(node);
            later(follows ? () -> follow(node.process().logReads().follow(source(), invariants.next())) : this::read);
        }
        run.time.after(RECONNECT_MS, this::stayConnected);
    }

    /** Checks that a client of a member was woken for the last entries. */
    void checkHasEverything(List<Node> members) {
        if (isConnected() && members.contains(node)) {
            invariants.checkHasEverything();
        }
    }

    long received() {
        return invariants.received();
    }

    private boolean isConnected() {
        return isConnected && node.machine.incarnation() == process;
    }

    private EntrySource source() {
        if (stream.endsWith("*")) {
            return node.process().streams().withPrefix(stream.replace("*", ""));
        }
        return stream.isEmpty()
                ? node.process().wholeLog(level)
                : node.process().streams().named(stream);
    }

    private void follow(Cursor cursor) {
        List<Entry> entries = new ArrayList<>();
        boolean hasMore = cursor.advance(new Cursor.Events() {
            @Override
            public void entry(Entry entry) {
                entries.add(entry);
            }

            @Override
            public void cut(long end) {
                invariants.cut(end);
            }

            @Override
            public void trimmed(long start) {
                invariants.trimmed(start);
            }
        });
        invariants.followed(entries, cursor.next());
        if (hasMore) {
            later(() -> follow(cursor));
        } else {
            cursor.await(waitMs()).thenRun(() -> later(() -> follow(cursor)));
        }
    }

    private void read() {
        int limit = 1 + run.random.nextInt(30);
        ReadRequest request =
                new ReadRequest(invariants.next(), limit, run.random.nextBoolean(), waitMs(), TimeRange.ALL);
        Optional<UUID> logId = node.process().primaryLog().logId();
        CompletableFuture.completedFuture(request)
                .thenCompose(now -> node.process().logReads().read(source(), request, node.machine, wait -> {}))
                .thenAccept(excerpt -> {
                    if (node.process().primaryLog().logId().equals(logId)) { // as Log-Id refuses the answer otherwise
                        check(excerpt, limit);
                    }
                })
                .whenComplete((nothing, failure) -> {
                    if (failure == null) {
                        later(this::read);
                    } else if (failure.getCause() instanceof TrimmedException trimmed) {
                        invariants.trimmed(trimmed.start());
                        later(this::read);
                    } else {
                        failed(failure.getCause());
                    }
                });
    }

    private void check(Excerpt excerpt, int limit) {
        List<Entry> entries = new ArrayList<>();
        try {
            invariants.read(entries, excerpt.read(entries::add), limit);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long waitMs() {
        return run.isHealed() ? FOR_EVER_MS : 1 + run.random.nextInt(500);
    }

    /** A client is sometimes so slow that trims and new primaries overtake it. */
    private void later(Runnable step) {
        Node asked = node;
        int connected = process;
        int present = connection;
        boolean isSlow = !run.isHealed() && run.random.nextInt(30) == 0;
        run.time.after(
                run.random.nextInt(isSlow ? 2_000 : 100),
                () -> asked.machine.execute(connected, () -> {
                    try {
                        if (isConnected() && connection == present) {
                            step.run();
                        }
                    } catch (RuntimeException e) {
                        failed(e);
                    }
                }));
    }

    private void failed(Throwable failure) {
        isConnected = false;
        run.invariants.check(() -> assertThat(failure)
                .as("the failure of a read of %s", node)
                .isInstanceOfAny(StorageException.class, ProcessEndedError.class));
    }
}
