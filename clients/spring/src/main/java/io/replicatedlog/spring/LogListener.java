package io.replicatedlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a {@code void} method of a singleton bean the handler of a consumer. Its only parameter is an event, a {@code DeliveredEvent}, a
 * {@code Delivery} or a {@code String}. The settings {@code replicatedlog.consumer.NAME.*} have the options.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.ANNOTATION_TYPE})
public @interface LogListener {
    /** The name of the consumer. It may have placeholders. */
    String name();

    /** A stream, or a prefix such as {@code order-*}. It may have placeholders. */
    String streams();

    /**
     * Whether the method changes its PostgreSQL database exactly once per event. The inbox begins a transaction, records the event, calls
     * the method and commits. Any exception rolls back, so the method needs no {@code @Transactional}.
     */
    boolean inbox() default false;
}
