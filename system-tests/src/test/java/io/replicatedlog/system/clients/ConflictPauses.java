package io.replicatedlog.system.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The times between a client's conflicts and its next requests. Thread-safe. */
final class ConflictPauses {

    /** @param conflict counts from 1 in each call */
    private record Sample(int conflict, long nanos) {}

    private final List<Sample> samples = new ArrayList<>();
    private int conflicts;

    synchronized void add(long nanos) {
        conflicts++;
        samples.add(new Sample(conflicts, nanos));
    }

    synchronized void finishCall() {
        conflicts = 0;
    }

    synchronized long totalMs() {
        return TimeUnit.NANOSECONDS.toMillis(
                samples.stream().mapToLong(Sample::nanos).sum());
    }

    /** Compares the last quarter of the calls' conflicts with the first. A client's slowness cancels out, and medians ignore stalls. */
    synchronized long growthMs() {
        int most = samples.stream().mapToInt(Sample::conflict).max().orElseThrow();
        return TimeUnit.NANOSECONDS.toMillis(median(most - most / 4, most) - median(0, most / 4));
    }

    private long median(int after, int last) {
        long[] sorted = samples.stream()
                .filter(sample -> sample.conflict() > after && sample.conflict() <= last)
                .mapToLong(Sample::nanos)
                .sorted()
                .toArray();
        return sorted[sorted.length / 2];
    }
}
