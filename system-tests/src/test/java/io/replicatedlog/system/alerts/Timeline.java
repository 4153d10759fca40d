package io.replicatedlog.system.alerts;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lays three real scrapes out over the minutes or hours that an alert waits. No series is made up, and none is chosen by a test:
 *
 * <ul>
 *   <li>For the first {@link #HEALTHY} of the timeline, each series keeps its value from {@code before} the fault.
 *   <li>Then it takes its value from the {@code first} scrape during the fault, and changes at the rate per second that it really had
 *       between that scrape and the {@code second}. So a value that stood still stays, and a single event happens only once.
 *   <li>A series that the second scrape lacks goes stale, and one that only the second has keeps that value.
 *   <li>Because promtool's clock starts at 0, timestamps move with the first scrape. They keep their age.
 * </ul>
 *
 * <p>This shows that an alert fires if the observed state lasts. It cannot show what a node does later.
 */
record Timeline(Scrape before, Scrape first, Scrape second) {

    static final Duration HEALTHY = Duration.ofHours(1);

    /** The {@code input_series} of promtool, for the metrics that an expression names. */
    List<Map<String, String>> series(String expression, Duration interval, Duration faulty) {
        return seriesOf(expression)
                .map(series -> Map.of("series", series, "values", values(series, interval, faulty)))
                .toList();
    }

    /** The three real values of each of these series. */
    String describe(String expression) {
        return seriesOf(expression)
                .map(series -> series + " "
                        + Stream.of(before, first, second)
                                .map(scrape -> scrape.samples().get(series))
                                .toList())
                .collect(Collectors.joining("\n"));
    }

    private Stream<String> seriesOf(String expression) {
        Set<String> words = Set.copyOf(List.of(expression.split("\\W+")));
        return Stream.of(before, second)
                .flatMap(scrape -> scrape.samples().keySet().stream())
                .distinct()
                .filter(series -> words.contains(metric(series)));
    }

    private String values(String series, Duration interval, Duration faulty) {
        StringJoiner values = new StringJoiner(" ");
        for (long at = 0; at < HEALTHY.toSeconds(); at += interval.toSeconds()) {
            values.add(
                    before.samples().containsKey(series)
                            ? text(series, before.samples().get(series))
                            : "_");
        }
        if (!second.samples().containsKey(series)) {
            return values.add("stale").toString();
        }
        double last = second.samples().get(series);
        double start = first.samples().getOrDefault(series, last);
        double perSecond = (last - start) / (second.epochSeconds() - first.epochSeconds());
        for (long at = 0; at <= faulty.toSeconds(); at += interval.toSeconds()) {
            values.add(text(series, start + perSecond * at));
        }
        return values.toString();
    }

    private String text(String series, double value) {
        if (Double.isNaN(value)) {
            return "NaN";
        }
        double shift = metric(series).endsWith("_timestamp_seconds") ? HEALTHY.toSeconds() - first.epochSeconds() : 0;
        return BigDecimal.valueOf(value + shift).toPlainString();
    }

    private static String metric(String series) {
        return series.substring(0, series.indexOf('{'));
    }
}
