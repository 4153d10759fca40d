/** The starter for Spring Boot. Start with {@link io.replicatedlog.spring.LogListener}. Page: {@code docs/develop/java-frameworks.md}. */
package io.replicatedlog.spring;
