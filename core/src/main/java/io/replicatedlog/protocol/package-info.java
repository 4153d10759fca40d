/**
 * The protocol between nodes: requests, answers and refusals, their codecs, and the clients that send them. The
 * decisions are made in other packages.
 *
 * <p>Start with {@link io.replicatedlog.protocol.Batch}. Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.protocol;
