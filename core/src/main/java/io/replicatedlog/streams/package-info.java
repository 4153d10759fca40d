/**
 * Named streams: the committed entries of the log by the name that they carry. Everything here is derived from the log and can be
 * rebuilt from it.
 *
 * <p>Start with {@link io.replicatedlog.streams.NamedStreams}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.streams;
