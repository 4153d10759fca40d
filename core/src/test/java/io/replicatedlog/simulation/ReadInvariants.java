package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.reading.ReadLevel;
import java.util.ArrayList;
import java.util.List;

/**
 * The invariants of one reader: it receives exactly the entries of its source, in order, and only those of its level.
 * It is told of each trim that makes it miss entries. With a cursor, it is also told when entries that it has are gone.
 */
final class ReadInvariants {

    /** A name, or a prefix with a star; empty for the whole log. */
    private final String stream;

    private final ReadLevel level;
    private final Cluster cluster;
    private final Run run;

    /** The entries that the present cursor has reported, and not taken back. */
    private final List<Entry> held = new ArrayList<>();

    private Node node;
    private long next;
    private long received;

    ReadInvariants(String stream, ReadLevel level, Cluster cluster, Run run) {
        this.stream = stream;
        this.level = level;
        this.cluster = cluster;
        this.run = run;
    }

    /** The offset at which the reader continues. */
    long next() {
        return next;
    }

    long received() {
        return received;
    }

    void connected(Node to) {
        node = to;
        held.clear();
    }

    /** Checks the answer to a read. */
    void read(List<Entry> entries, long until, int limit) {
        checkEntries(entries, until);
        run.invariants.check(() -> assertThat(entries).as("a page of %s", this).hasSizeLessThanOrEqualTo(limit));
        if (entries.size() < limit) {
            checkHasEverything();
        }
    }

    /** Checks a step of a cursor. */
    void followed(List<Entry> entries, long until) {
        Log log = node.log();
        Entry last = held.isEmpty() ? null : held.get(held.size() - 1);
        // A stream is not cut before the new log shows that it is another one.
        if (last != null && last.offset() >= log.start() && (stream.isEmpty() || until > next)) {
            run.invariants.check(() -> assertThat(between(last.offset(), last.offset() + 1))
                    .as("the log, where %s has its last entry and was told of no cut", this)
                    .containsExactly(last));
        }
        checkEntries(entries, until);
        held.addAll(entries);
    }

    void cut(long end) {
        run.invariants.check(() -> assertThat(end).as("a cut for %s", this).isLessThanOrEqualTo(next));
        next = end;
        held.removeIf(entry -> entry.offset() >= end || !stream.isEmpty());
    }

    void trimmed(long start) {
        run.invariants.check(() -> assertThat(start)
                .as("the start, of which %s is told", this)
                .isGreaterThan(next)
                .isEqualTo(node.log().start()));
        next = start;
        held.clear();
    }

    void checkHasEverything() {
        run.invariants.check(() -> assertThat(between(next, node.readableEnd(level)))
                .as("entries that %s has not received", this)
                .isEmpty());
    }

    private void checkEntries(List<Entry> entries, long until) {
        Log log = node.log();
        run.invariants.check(() -> {
            assertThat(until).as("the next offset of %s", this).isGreaterThanOrEqualTo(next);
            assertThat(entries).as("the entries for %s", this).isEqualTo(between(next, until));
            if (until > next) {
                assertThat(until)
                        .as("the end of the entries for %s", this)
                        .isLessThanOrEqualTo(level == ReadLevel.COMMITTED ? node.committed() : log.durable());
            }
            // For a reader from 0, a stream may be forgotten; StreamInvariants checks when.
            boolean mayBeForgotten = next == 0 && !stream.isEmpty() && !stream.endsWith("*");
            if (next < Math.min(until, log.start()) && !mayBeForgotten) {
                assertThat(cluster.archive.below(log.start()).subList((int) next, (int) Math.min(until, log.start())))
                        .as("trimmed messages, of which %s was not told", this)
                        .noneMatch(message -> isRead(Attempt.streamOf(message)));
            }
        });
        next = until;
        received += entries.size();
    }

    /** The entries of the source that the node has in a range. */
    private List<Entry> between(long from, long until) {
        long first = Math.max(from, node.log().start());
        return first >= until
                ? List.of()
                : SampleRecords.list(node.log().read(first, (int) (until - first), Integer.MAX_VALUE)).stream()
                        .filter(entry -> isRead(entry.stream()))
                        .toList();
    }

    private boolean isRead(String name) {
        return stream.isEmpty()
                || name.equals(stream)
                || stream.endsWith("*") && name.startsWith(stream.replace("*", ""));
    }

    @Override
    public String toString() {
        return "a " + level + " reader of " + (stream.isEmpty() ? "the log" : stream) + " of " + node + " at " + next;
    }
}
