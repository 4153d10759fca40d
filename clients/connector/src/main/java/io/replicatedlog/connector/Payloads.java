package io.replicatedlog.connector;

import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Converts payloads as the attribute {@code payload} says.
 *
 * @param mappers converts the classes that are no typed events
 */
record Payloads(Function<Class<?>, EventMapper> mappers) {
    private static final String PAYLOAD = "payload";

    /** The function returns no payload for an ignored type. */
    Function<Delivery, Optional<?>> decoder(ServiceSettings settings, LogClient log) {
        if (settings.isOn("erasures", false) && !settings.orElse(PAYLOAD, "text", "entry"::equals)) {
            throw new IllegalArgumentException(settings.nameOf("erasures") + " needs " + settings.nameOf(PAYLOAD)
                    + "=entry, because only a Delivery can represent an erasure");
        }
        return settings.orElse(PAYLOAD, "text", name -> {
            Class<?> type = load(name);
            if (areEvents(type)) {
                Events<?> events = ConsumerSettings.ignoring(settings, log.events(type));
                return entry -> events.toEvent(entry.message());
            }
            return entry -> Optional.of(
                    switch (name) {
                        case "text" -> entry.message();
                        case "entry" -> entry;
                        default -> read(entry.message(), type);
                    });
        });
    }

    Function<Object, String> encoder(ServiceSettings settings, LogClient log) {
        return settings.orElse(PAYLOAD, "text", name -> {
            Class<?> type = load(name);
            return areEvents(type) ? encoder(type, log) : this::write;
        });
    }

    private <E> Function<Object, String> encoder(Class<E> type, LogClient log) {
        Events<E> events = log.events(type);
        return payload -> type.isInstance(payload) ? events.toMessage(type.cast(payload)) : write(payload);
    }

    /** A type with annotations of JSON Binding has its own way to find the class. */
    private static boolean areEvents(Class<?> type) {
        return type.isSealed()
                && Modifier.isAbstract(type.getModifiers())
                && Stream.of(type.getAnnotations())
                        .noneMatch(mark -> mark.annotationType().getName().startsWith("jakarta.json.bind."));
    }

    private Object read(String message, Class<?> type) {
        try {
            return Objects.requireNonNull(mappers.apply(type).reading().fromJson(message, type), "The JSON is null");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String write(Object payload) {
        try {
            return payload instanceof String text
                    ? text
                    : mappers.apply(payload.getClass()).writing().toJson(payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Class<?> load(String name) {
        try {
            return switch (name) {
                case "text" -> String.class;
                case "entry" -> Delivery.class;
                default -> Class.forName(name, false, Thread.currentThread().getContextClassLoader());
            };
        } catch (ClassNotFoundException | LinkageError e) {
            throw new IllegalArgumentException(
                    "Expected text, entry, or the full name of a class of the application", e);
        }
    }
}
