package io.replicatedlog.api;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Opens a route to tokens that lack its {@code @RolesAllowed}, such as those whose roles name their streams. Without this
 * annotation a route is closed to them. {@link ClientAccess} checks the scope.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface LimitedRoles {

    Scope value();

    /** The streams that a route touches. */
    enum Scope {
        /** None: every role may call the route. */
        NO_STREAM,

        /** Reads the stream in the path parameter {@code name}. */
        READS_NAME,

        /** Reads the streams of the query parameter {@code prefix}; without it, the whole log. */
        READS_PREFIX,

        /** Finds its streams in the log, and must ask the request's permit about each one. */
        READS_SOME,

        /** Appends to the stream in the path parameter {@code name}. */
        WRITES_NAME,

        /** Finds its streams in the body. {@code Appends} asks the request's permit about each one. */
        WRITES_SOME,

        /** Finds the streams to erase in the body, and must ask the request's permit about them. */
        ERASES_SOME
    }
}
