package io.replicatedlog.api;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * What a resource method or a body format reads from a request, apart from annotated parameters.
 * {@link UnreadParameters} refuses the rest.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface Reads {

    /** The request property that has this annotation of the body's format. */
    String OF_BODY = "io.replicatedlog.reads";

    String[] query() default {};

    /** Query parameters that may be repeated. */
    String[] lists() default {};

    String[] headers() default {};
}
