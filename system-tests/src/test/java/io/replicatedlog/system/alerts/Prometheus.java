package io.replicatedlog.system.alerts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import io.replicatedlog.system.fixture.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.yaml.snakeyaml.Yaml;

/** Scrapes targets, and has {@code promtool} evaluate a shipped rule on a {@link Timeline} of those samples. Not thread-safe. */
final class Prometheus implements BeforeAllCallback, AfterEachCallback {

    private static final List<Duration> INTERVALS = List.of(Duration.ofSeconds(15), Duration.ofMinutes(1));

    private static final Path FILES =
            Path.of("target", "system-tests", "promtool").toAbsolutePath();

    /** Longer than the period of the slowest gauge, which the consumers have. */
    private static final long OBSERVED_MS = 6_000;

    private final Map<String, Supplier<String>> targets = new TreeMap<>();
    private final Set<String> fired = new HashSet<>();

    @Override
    public void beforeAll(ExtensionContext context) {
        assumeTrue(Command.succeeds("promtool", "--version"), "needs promtool");
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Set<String> shown = Set.copyOf(fired);
        fired.clear();
        if (context.getExecutionException().isEmpty()) {
            assertThat(shown)
                    .containsExactlyInAnyOrder(context.getRequiredTestMethod()
                            .getAnnotation(Raises.class)
                            .value());
        }
    }

    void watch(String instance, LogClient node) {
        watch(instance, () -> node.get("/metrics").body());
    }

    /** @param metrics as in {@link Scrape#of} */
    void watch(String instance, Supplier<String> metrics) {
        targets.put(instance, metrics);
    }

    void forget(String instance) {
        targets.remove(instance);
    }

    Scrape scrape() {
        return Scrape.of(targets);
    }

    /** Waits until the {@link Scrape#sum} of a metric is above a value. */
    void awaitAbove(double value, String metric, String... labels) {
        await(metric + List.of(labels) + " > " + value)
                .atMost(Duration.ofSeconds(90))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(250))
                .until(() -> scrape().sum(metric, labels) > value);
    }

    /** Observes a fault that lasts by itself. */
    Timeline observe(Scrape before) {
        return observe(before, () -> Pause.ofMs(OBSERVED_MS));
    }

    /** Observes the traces of an event that is over. */
    Timeline observeOnce(Scrape before) {
        return observe(before, () -> {});
    }

    /** Observes a fault while its cause is repeated. */
    Timeline observe(Scrape before, Runnable cause) {
        Scrape first = scrape();
        cause.run();
        return new Timeline(before, first, scrape());
    }

    /**
     * At each scrape interval, the alert is not even pending before the fault, and fires in time.
     *
     * @param alert without its prefix
     * @param labels of the alert, each as {@code name="value"}
     */
    void assertFires(Timeline timeline, String alert, Duration within, String... labels) {
        Map<String, Object> rule = AlertRules.shipped().get(alert);
        assertThat(rule).as("the rule " + alert).isNotNull();
        String expression = rule.get("expr").toString();
        String selector = String.join(",", labels);
        long healthy = Timeline.HEALTHY.toSeconds() - 1;
        List<Map<String, Object>> checks = List.of(
                check("count_over_time(ALERTS{%s}[%ds])".formatted(selector, healthy), healthy, List.of()),
                check(
                        "group(count_over_time(ALERTS{alertstate=\"firing\",%s}[%ds]))"
                                .formatted(selector, within.toSeconds()),
                        Timeline.HEALTHY.plus(within).toSeconds(),
                        List.of(Map.of("labels", "{}", "value", 1))));
        Path rules = write("rule.yaml", Map.of("groups", List.of(Map.of("name", alert, "rules", List.of(rule)))));
        for (Duration interval : INTERVALS) {
            Map<String, Object> test = Map.of(
                    "interval",
                    interval.toSeconds() + "s",
                    "input_series",
                    timeline.series(expression, interval, within),
                    "promql_expr_test",
                    checks);
            // A real Prometheus does not evaluate at the instant of a scrape, when a range has one sample more.
            Path file = write(
                    "test.yaml",
                    Map.of(
                            "rule_files", List.of(rules.toString()),
                            "evaluation_interval", interval.toSeconds() + 1 + "s",
                            "tests", List.of(test)));
            try (Program promtool = new Program("promtool", "test", "rules", file.toString()).start()) {
                assertThat(promtool.awaitStatus())
                        .as(() -> "%s every %s on%n%s%n%s"
                                .formatted(alert, interval, timeline.describe(expression), promtool.printed()))
                        .isZero();
            }
        }
        fired.add(alert);
    }

    static String label(String name, String value) {
        return name + "=\"" + value + '"';
    }

    private static Map<String, Object> check(String expression, long atSeconds, List<?> samples) {
        return Map.of("expr", expression, "eval_time", atSeconds + "s", "exp_samples", samples);
    }

    private static Path write(String name, Map<String, Object> content) {
        try {
            return Files.writeString(Files.createDirectories(FILES).resolve(name), new Yaml().dump(content));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
