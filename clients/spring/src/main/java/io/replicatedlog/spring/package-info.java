/** The starter for Spring Boot. Start with {@link io.replicatedlog.spring.LogListener}. Page: {@code docs/develop/spring-boot.md}. */
package io.replicatedlog.spring;
