package io.replicatedlog.client;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;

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
     *
     * @param beans returns the application's bean of a class
     * @param events a class whose loader knows the application's libraries
     */
    public static EventMapper among(Function<Class<?>, Optional<?>> beans, Class<?> events) {
        return beans.apply(EventMapper.class)
                .map(EventMapper.class::cast)
                .orElseGet(() -> DefaultMappers.among(beans, events));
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
