package io.replicatedlog;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Adds a class to the gate, {@code .ci/run}, that starts nodes or that the gate would leave out for its needs; or a unit test with the tag
 * "exhaustive". The gate has a budget, {@code .ci/budget}, so give this only to the only test of a promise.
 */
@Tag("gate")
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Gate {}
