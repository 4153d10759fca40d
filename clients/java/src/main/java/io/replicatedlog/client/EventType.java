package io.replicatedlog.client;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the {@code type} of an event apart from its class. Without this annotation, {@code OrderPaid} has the type {@code orderPaid}, and
 * renaming that class makes its stored events unknown.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface EventType {
    /** Returns the type with which events are written. */
    String value();

    /** Returns further types that are read as this class. */
    String[] formerly() default {};
}
