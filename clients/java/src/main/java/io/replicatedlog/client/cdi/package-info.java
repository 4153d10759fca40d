/**
 * The Java client as a CDI bean, for applications with Jakarta CDI and MicroProfile Config.
 *
 * <p>Start with {@link io.replicatedlog.client.cdi.LogClientProducer}. Page: {@code docs/java-client.md}.
 */
package io.replicatedlog.client.cdi;
