/**
 * The Java client as a CDI bean, for applications with Jakarta CDI and MicroProfile Config.
 *
 * <p>Start with {@link io.replicatedlog.client.cdi.LogClientProducer}. Page: {@code docs/develop/liberty.md}.
 *
 * <p>A readiness check asks no node: it is down while an append waits longer than one node may take. It needs the feature
 * {@code mpHealth}. With a client of your own, which replaces the injected one:
 *
 * <pre>
 * &#64;ApplicationScoped
 * public class OrdersLog {
 *
 *     &#64;Produces &#64;ApplicationScoped &#64;Alternative &#64;Priority(1)
 *     LogClient log(ApplicationExecutor executor) {
 *         return LogClient.builder("https://n1:8443").sslContext(context()).executor(executor).build();
 *     }
 *
 *     void close(&#64;Disposes LogClient log) {
 *         log.close();
 *     }
 *
 *     &#64;Produces &#64;Readiness
 *     HealthCheck readiness(LogClient log) {
 *         return new LogReadiness(log);
 *     }
 * }
 * </pre>
 */
package io.replicatedlog.client.cdi;
