/**
 * The connector {@code replicated-log} for MicroProfile Reactive Messaging. It uses only the public classes of the client.
 *
 * <p>Start with {@link io.replicatedlog.connector.LogConnector}. Page: {@code docs/develop/reactive-messaging.md}.
 */
package io.replicatedlog.connector;
