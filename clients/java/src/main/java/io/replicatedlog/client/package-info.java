/**
 * The Java client of the replicated log. Appends messages exactly once and in order, even during a fail-over; reads and
 * follows the log on any node.
 *
 * <p>Published as a separate jar. Depends only on the JDK and Jakarta JSON Processing, not on the packages of the
 * server.
 *
 * <p>Start with {@link io.replicatedlog.client.LogClient}. Page: {@code docs/java-client.md}.
 */
package io.replicatedlog.client;
