/**
 * What readers get, whatever their protocol. {@link io.replicatedlog.reading.LogReads} answers reads of an
 * {@link io.replicatedlog.reading.EntrySource}: the whole log, or a stream. A new kind of read is a new source.
 *
 * <p>Page: {@code docs/concepts/guarantees.md}.
 */
package io.replicatedlog.reading;
