package io.replicatedlog.system.benchmark;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The latencies of the appends that began after an origin, by the second after it in which they were acknowledged. */
final class Latencies {

    /** One quick second can be luck. */
    private static final int RECOVERED_SECONDS = 3;

    private final Map<Long, List<Double>> msBySecond;

    /** One append with all its retries. */
    record Sample(long startNanos, long endNanos) {}

    Latencies(Collection<Sample> samples, long originNanos) {
        msBySecond = samples.stream()
                .filter(sample -> sample.startNanos() - originNanos >= 0)
                .collect(Collectors.groupingBy(
                        sample -> TimeUnit.NANOSECONDS.toSeconds(sample.endNanos() - originNanos),
                        Collectors.mapping(
                                sample -> (sample.endNanos() - sample.startNanos()) / 1e6, Collectors.toList())));
    }

    /** Infinite if no append was acknowledged in that time. */
    double medianMs(int fromSecond, int toSecond) {
        List<Double> all = between(fromSecond, toSecond);
        return all.isEmpty() ? Double.POSITIVE_INFINITY : StorageBenchmark.median(all);
    }

    /** The start of the first of three consecutive seconds whose medians are within the limit. */
    OptionalInt secondsUntilWithin(double limitMs, int toSecond) {
        return IntStream.rangeClosed(0, toSecond - RECOVERED_SECONDS)
                .filter(first -> IntStream.range(first, first + RECOVERED_SECONDS)
                        .allMatch(second -> medianMs(second, second + 1) <= limitMs))
                .findFirst();
    }

    /** The median and the rate. */
    String describe(int fromSecond, int toSecond) {
        int count = between(fromSecond, toSecond).size();
        return count == 0
                ? "no append"
                : String.format(
                        Locale.ROOT,
                        "%.1f ms at %d/s",
                        medianMs(fromSecond, toSecond),
                        count / (toSecond - fromSecond));
    }

    private List<Double> between(int fromSecond, int toSecond) {
        return IntStream.range(fromSecond, toSecond)
                .mapToObj(second -> msBySecond.getOrDefault((long) second, List.of()))
                .flatMap(List::stream)
                .toList();
    }
}
