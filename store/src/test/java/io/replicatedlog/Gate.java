package io.replicatedlog;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Adds a test on real nodes, or a unit test with the tag "exhaustive", to the gate: {@code .ci/run}. The gate has a limit of time, so
 * give this to a new test only if no other test of the gate checks its promise.
 */
@Tag("gate")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Gate {}
