package io.replicatedlog.system.benchmark;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** A kind of load that {@link DistanceBenchmark} measures, and the figures that it reports. */
enum DistanceRow {
    ONE(Figure.MEDIAN),
    RANDOM(Figure.MEDIAN, Figure.P99),
    SECONDARY(Figure.MEDIAN, Figure.P99),
    MANY(Figure.MEDIAN, Figure.RATE),
    LARGE(Figure.PAYLOAD),
    SECONDARY_MANY(Figure.MEDIAN, Figure.RATE);

    /** The longest run of large messages. At 100 MB/s, it stays below etcd's quota of 2 GB. */
    static final int MAX_LARGE_S = 15;

    private static final int SMALL_BYTES = 100;
    private static final int LARGE_BYTES = 100_000;
    private static final int RANDOM_PER_S = 200;

    private final List<Figure> figures;

    private record Figure(String format, ToDoubleFunction<Wrk.Result> value) {
        static final Figure MEDIAN = new Figure("%.1f ms", Wrk.Result::p50Ms);
        static final Figure P99 = new Figure("p99 %.1f ms", Wrk.Result::p99Ms);
        static final Figure RATE = new Figure("%.0f/s", Wrk.Result::requestsPerSecond);
        static final Figure PAYLOAD = new Figure("%.1f MB/s", result -> result.requestsPerSecond() * LARGE_BYTES / 1e6);

        String medianOf(List<Wrk.Result> results) {
            return String.format(
                    Locale.ROOT,
                    format,
                    StorageBenchmark.median(results.stream().mapToDouble(value).toArray()));
        }
    }

    DistanceRow(Figure... figures) {
        this.figures = List.of(figures);
    }

    /** @param seed of the random times */
    Wrk.Result run(SlowedCluster cluster, int primary, int seconds, long seed) {
        boolean isAtSecondary = this == SECONDARY || this == SECONDARY_MANY;
        AppendTarget target = cluster.target(
                isAtSecondary ? (primary + 1) % Contender.NODES : primary, this == LARGE ? LARGE_BYTES : SMALL_BYTES);
        return switch (this) {
            case ONE -> Wrk.afterLeadIn(target, 1, seconds);
            case RANDOM, SECONDARY -> RandomAppends.send(target, RANDOM_PER_S, seconds, seed);
            case MANY, SECONDARY_MANY -> Wrk.afterLeadIn(target, 64, seconds);
            case LARGE -> Wrk.afterLeadIn(target, 32, Math.min(seconds, MAX_LARGE_S));
        };
    }

    /** The median of each figure over at least one result. */
    String describe(List<Wrk.Result> results) {
        return figures.stream().map(figure -> figure.medianOf(results)).collect(Collectors.joining(", "));
    }

    /** The name in {@code -Dbench.rows}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
