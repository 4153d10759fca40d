package io.replicatedlog.client.service;

import io.replicatedlog.client.Events;
import io.replicatedlog.client.consumer.ConsumerOptions;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiFunction;

/** Reads the settings of a listener or a channel. */
public final class ConsumerSettings {
    private static final Map<String, BiFunction<ConsumerOptions, String, ConsumerOptions>> OPTIONS = Map.of(
            "attempts",
            (options, limit) -> options.attempts(Integer.parseInt(limit)),
            "lease-ms",
            (options, ms) -> options.lease(Duration.ofMillis(Long.parseLong(ms))),
            "position-period-ms",
            (options, ms) -> options.positionPeriod(Duration.ofMillis(Long.parseLong(ms))),
            "max-unacknowledged",
            (options, entries) -> options.maxUnacknowledged(Integer.parseInt(entries)),
            "parallel",
            (options, streams) -> options.parallel(Integer.parseInt(streams)),
            "pause-after",
            (options, entries) -> options.pauseAfter(Integer.parseInt(entries)),
            "from",
            ConsumerSettings::from,
            "outage-on",
            ConsumerSettings::outageOn);

    private ConsumerSettings() {}

    /** The options always have the outages of JDBC and of the log. */
    public static ConsumerOptions options(ServiceSettings settings) {
        return options(settings, new ConsumerOptions());
    }

    /** Applies the settings to the options from an application's code. A setting wins. */
    public static ConsumerOptions options(ServiceSettings settings, ConsumerOptions given) {
        ConsumerOptions options = given.outageOnJdbc().outageOnLog();
        for (var option : OPTIONS.entrySet()) {
            ConsumerOptions before = options;
            options = settings.optional(
                            option.getKey(), value -> option.getValue().apply(before, value))
                    .orElse(before);
        }
        return settings.isOn("erasures", given.hasErasures()) ? options.withErasures() : options.withoutErasures();
    }

    public static <E> Events<E> ignoring(ServiceSettings settings, Events<E> events) {
        return settings.optional("ignore", ServiceSettings::list)
                .map(events::ignoring)
                .orElse(events);
    }

    private static ConsumerOptions from(ConsumerOptions options, String place) {
        return switch (place) {
            case "start" -> options.fromStart();
            case "end" -> options.fromEnd();
            default -> throw new IllegalArgumentException("Expected start or end");
        };
    }

    private static ConsumerOptions outageOn(ConsumerOptions options, String classes) {
        ConsumerOptions more = options;
        for (String name : ServiceSettings.list(classes)) {
            try {
                more = more.outageOn(
                        Class.forName(name, false, Thread.currentThread().getContextClassLoader())
                                .asSubclass(Throwable.class));
            } catch (ClassNotFoundException | ClassCastException e) {
                throw new IllegalArgumentException("Expected the full names of classes of exceptions", e);
            }
        }
        return more;
    }
}
