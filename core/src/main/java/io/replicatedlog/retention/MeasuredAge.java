package io.replicatedlog.retention;

import static java.util.stream.Collectors.joining;

import io.replicatedlog.log.Log;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.storage.Note;
import io.replicatedlog.time.Clock;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Finds the entries that this node has known to be committed for a given time. The time is measured on a monotonic clock
 * while the node runs, so no wrong clock makes an entry old.
 *
 * <p>Not thread-safe: used by one thread at a time.
 */
public final class MeasuredAge {

    /** The resolution of the measured time: this fraction of the retention time. */
    private static final int PARTS = 1_000;

    private static final long MIN_NOTE_PERIOD_MS = 60_000;

    private final Log log;
    private final PrimaryLog primary;
    private final long keptMs;

    /** Stores the log id, then each observation with its age. A restart loses at most the time since the last write. */
    private final Note note;

    private final Clock clock;

    /** The id of the observed log. */
    private Optional<UUID> logId = Optional.empty();

    private long notedMs;

    /** The observations within the retention time, the oldest first. */
    private final Deque<Observation> observations = new ArrayDeque<>();

    /** The newest observation that exceeds the retention time: everything below its offset has expired. */
    private Observation expired = Observation.NONE;

    /** The committed offset as first seen at this time on the monotonic clock. */
    private record Observation(long atMs, long committed) {

        static final Observation NONE = new Observation(0, 0);
    }

    /** @param keptMs the age at which entries expire, in milliseconds */
    public MeasuredAge(Log log, PrimaryLog primary, long keptMs, Note note, Clock clock) {
        this.log = log;
        this.primary = primary;
        this.keptMs = keptMs;
        this.note = note;
        this.clock = clock;
        this.notedMs = clock.nowMs();
    }

    /** Records the committed offset. Call it regularly, on primaries and secondaries. */
    public void observe() {
        long nowMs = clock.nowMs();
        if (!logId.equals(primary.logId())) {
            logId = primary.logId();
            remember(nowMs);
        }
        long committed = Math.min(log.end(), primary.committed());
        Observation last = observations.isEmpty() ? expired : observations.getLast();
        if (committed > last.committed() && (last == Observation.NONE || nowMs - last.atMs() >= keptMs / PARTS)) {
            observations.add(new Observation(nowMs, committed));
        }
        while (!observations.isEmpty() && nowMs - observations.element().atMs() > keptMs) {
            expired = observations.remove();
        }
        if (nowMs - notedMs >= Math.max(MIN_NOTE_PERIOD_MS, keptMs / PARTS)) {
            notedMs = nowMs;
            writeDown(nowMs);
        }
    }

    /** Loads the observations that an earlier process has stored for this log. */
    private void remember(long nowMs) {
        observations.clear();
        expired = Observation.NONE;
        List<String> lines = note.load().map(text -> text.lines().toList()).orElse(List.of());
        if (logId.isPresent()
                && !lines.isEmpty()
                && lines.get(0).equals(logId.get().toString())) {
            for (String line : lines.subList(1, lines.size())) {
                String[] parts = line.split(" ");
                observations.add(new Observation(nowMs - Long.parseLong(parts[0]), Long.parseLong(parts[1])));
            }
        }
    }

    private void writeDown(long nowMs) {
        logId.ifPresent(id -> note.store(id + "\n"
                + Stream.concat(Stream.of(expired), observations.stream())
                        .filter(one -> one != Observation.NONE)
                        .map(one -> nowMs - one.atMs() + " " + one.committed() + "\n")
                        .collect(joining())));
    }

    /** Everything below this offset has reached the age, as of the last {@link #observe}. */
    public long expiredBefore() {
        return expired.committed();
    }

    /** The time at which everything below this offset was first seen to be committed. */
    long firstSeenMs(long end) {
        return Stream.concat(Stream.of(expired), observations.stream())
                .filter(one -> one.committed() >= end)
                .findFirst()
                .map(Observation::atMs)
                .orElseGet(clock::nowMs);
    }
}
