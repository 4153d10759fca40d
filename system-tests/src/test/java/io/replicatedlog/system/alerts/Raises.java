package io.replicatedlog.system.alerts;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The alerts that a test shows to fire, without {@link AlertRules#PREFIX}. {@link Prometheus} fails a test that leaves one out. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@interface Raises {

    String[] value();
}
