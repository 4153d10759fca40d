/**
 * The receiving side of replication. {@link io.replicatedlog.secondary.Replica} stores batches, votes, changes the log
 * of a candidate and answers reads of other nodes. The {@code EpochGuard} decides on callers and votes.
 *
 * <p>Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.secondary;
