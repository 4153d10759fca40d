package io.replicatedlog.client;

import java.io.IOException;

/**
 * The application's conversion between objects and JSON, for {@link Events}. Both functions must be thread-safe:
 *
 * <pre>{@code
 * new EventMapper(jsonb::toJson, jsonb::fromJson);
 * new EventMapper(jackson::writeValueAsString, jackson::readValue);
 * }</pre>
 */
public record EventMapper(Writing writing, Reading reading) {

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
