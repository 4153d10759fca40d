package io.replicatedlog.connector;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import jakarta.json.bind.Jsonb;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/**
 * The checked attributes of an incoming channel.
 *
 * @param decoder makes the payload of an entry, or throws
 */
record IncomingSettings(
        String channel, String consumer, String streams, ConsumerOptions options, Function<Delivery, Object> decoder) {

    /**
     * Sends no request.
     *
     * @param taken the consumers of the application's other channels
     */
    static IncomingSettings read(Attributes attributes, Set<String> taken, LogClient log, Jsonb jsonb) {
        String consumer = attributes.required("consumer", name -> consumer(name, taken, log));
        String streams = attributes.stream(names -> streams(names, consumer, log));
        ConsumerOptions onDemand = new ConsumerOptions().onDemand();
        ConsumerOptions limited = attributes
                .optional("attempts", limit -> onDemand.attempts(Integer.parseInt(limit)))
                .orElse(onDemand);
        ConsumerOptions leased = attributes
                .optional("lease-ms", ms -> limited.lease(Duration.ofMillis(Long.parseLong(ms))))
                .orElse(limited);
        ConsumerOptions bounded = attributes
                .optional("max-unacknowledged", entries -> leased.maxUnacknowledged(Integer.parseInt(entries)))
                .orElse(leased);
        ConsumerOptions parallel = attributes
                .optional("parallel", number -> bounded.parallel(Integer.parseInt(number)))
                .orElse(bounded);
        ConsumerOptions pausing = attributes
                .optional("pause-after", entries -> parallel.pauseAfter(Integer.parseInt(entries)))
                .orElse(parallel);
        ConsumerOptions options =
                attributes.optional("from", place -> from(place, pausing)).orElse(pausing);
        Function<Delivery, Object> decoder = attributes
                .optional("payload", payload -> decoder(payload, jsonb))
                .orElse(Delivery::message);
        return new IncomingSettings(attributes.channel(), consumer, streams, options, decoder);
    }

    private static ConsumerOptions from(String place, ConsumerOptions options) {
        return switch (place) {
            case "start" -> options;
            case "end" -> options.fromEnd();
            default -> throw new IllegalArgumentException("Expected start or end");
        };
    }

    private static String consumer(String name, Set<String> taken, LogClient log) {
        try {
            log.stream("consumer:" + name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Expected 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :", e);
        }
        if (taken.contains(name)) {
            throw new IllegalArgumentException(
                    "Another channel has this consumer, and only one of them would be active");
        }
        return name;
    }

    private static String streams(String names, String consumer, LogClient log) {
        log.feed(names);
        if (names.equals("consumer:" + consumer) || names.equals("failed:" + consumer)) {
            throw new IllegalArgumentException("A consumer cannot read its own stream");
        }
        return names;
    }

    private static Function<Delivery, Object> decoder(String payload, Jsonb jsonb) {
        return switch (payload) {
            case "text" -> Delivery::message;
            case "entry" -> entry -> entry;
            default -> {
                Class<?> type = load(payload);
                yield entry -> Objects.requireNonNull(jsonb.fromJson(entry.message(), type), "The JSON is null");
            }
        };
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            throw new IllegalArgumentException(
                    "Expected text, entry, or the full name of a class of the application", e);
        }
    }
}
