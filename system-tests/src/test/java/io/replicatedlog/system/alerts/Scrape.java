package io.replicatedlog.system.alerts;

import java.io.UncheckedIOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The samples of all targets, as Prometheus stores them: with {@code job} and {@code instance}, and with a series {@code up}.
 *
 * @param epochSeconds the time at which the scrape began
 */
record Scrape(double epochSeconds, Map<String, Double> samples) {

    private static final Pattern SAMPLE = Pattern.compile("(?m)^(replicatedlog_\\w+)(?:\\{(.*?),?})? (\\S+)$");

    /** @param targets by instance. Each returns its metrics as text, or throws {@link UncheckedIOException} if it is down */
    static Scrape of(Map<String, Supplier<String>> targets) {
        Scrape scrape = new Scrape(System.currentTimeMillis() / 1_000.0, new TreeMap<>());
        targets.forEach(scrape::add);
        return scrape;
    }

    private void add(String instance, Supplier<String> target) {
        String labels = "{job=\"replicated-log\",instance=\"" + instance + '"';
        try {
            for (Matcher sample = SAMPLE.matcher(target.get()); sample.find(); ) {
                String own = sample.group(2) == null ? "" : "," + sample.group(2);
                samples.put(sample.group(1) + labels + own + "}", Double.valueOf(sample.group(3)));
            }
            samples.put("up" + labels + "}", 1.0);
        } catch (UncheckedIOException e) {
            samples.put("up" + labels + "}", 0.0);
        }
    }

    /** The sum of the series of a metric that have all these labels, each given as {@code name="value"}. NaN counts as 0. */
    double sum(String metric, String... labels) {
        return samples.entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(metric + "{"))
                .filter(sample -> Stream.of(labels).allMatch(sample.getKey()::contains))
                .mapToDouble(Map.Entry::getValue)
                .filter(value -> !Double.isNaN(value))
                .sum();
    }
}
