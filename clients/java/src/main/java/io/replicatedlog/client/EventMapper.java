package io.replicatedlog.client;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The application's conversion between objects and JSON, for {@link Events}. Both functions must be thread-safe:
 *
 * <pre>{@code
 * new EventMapper(jsonb::toJson, jsonb::fromJson);
 * new EventMapper(jackson::writeValueAsString, jackson::readValue);
 * }</pre>
 */
public record EventMapper(Writing writing, Reading reading) {

    /**
     * Returns the mapper of a framework's application: its bean of this class, of Jackson or of JSON Binding, or else a new mapper.
     * Unless the bean is of this class, the result rejects a message that lacks a primitive field, or has a fraction for a whole number.
     *
     * @param beans returns the application's bean of a class
     * @param events a class whose loader knows the application's libraries
     */
    public static EventMapper among(Function<Class<?>, Optional<?>> beans, Class<?> events) {
        return among(beans, events, feature -> false);
    }

    /**
     * Returns the mapper like {@link #among(Function, Class)}. That method turns Jackson's adjustment of time zones off for reading, and a mapper does not
     * tell whether the application has chosen it.
     *
     * @param isChosen takes the name of that feature, {@code ADJUST_DATES_TO_CONTEXT_TIME_ZONE}; true leaves it as the mapper has it
     */
    public static EventMapper among(
            Function<Class<?>, Optional<?>> beans, Class<?> events, Predicate<String> isChosen) {
        return beans.apply(EventMapper.class)
                .map(EventMapper.class::cast)
                .orElseGet(() -> DefaultMappers.among(beans, events, isChosen));
    }

    /** Converts an object to JSON. */
    @FunctionalInterface
    public interface Writing {
        String toJson(Object event) throws IOException;
    }

    /** Converts JSON to an object of a class. */
    @FunctionalInterface
    public interface Reading {
        Object fromJson(String json, Class<?> type) throws IOException;
    }
}
