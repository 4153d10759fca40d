/**
 * Consumers: handlers that receive every entry of some streams in order, and continue where they stopped. Start with
 * {@link io.replicatedlog.client.LogClient#consume(String, String, EntryHandler)}. Page: {@code docs/develop/consumers.md}.
 *
 * <p>The package uses only the public interface of the client, and its provider of JSON. A consumer's position and owner are the
 * newest entry of the stream {@code consumer:NAME}, and a conditional append to that stream is the only fence. The primary carries out the
 * changes of operators.
 */
package io.replicatedlog.client.consumer;
