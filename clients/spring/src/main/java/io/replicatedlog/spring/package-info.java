/** The starter for Spring Boot. Start with {@link io.replicatedlog.spring.LogListener}. Page: {@code docs/java-frameworks.md}. */
package io.replicatedlog.spring;
