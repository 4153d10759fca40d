/**
 * The sending side. An append starts in {@link io.replicatedlog.primary.AppendIntake}.
 * {@link io.replicatedlog.primary.PrimaryLog} checks it and assigns its offsets,
 * {@link io.replicatedlog.primary.GroupCommit} forces its entries, and one
 * {@link io.replicatedlog.primary.SecondaryReplicator} for each secondary sends them. The append waits in
 * {@link io.replicatedlog.primary.PendingAppends} until enough nodes hold its entries.
 *
 * <p>Page: {@code docs/internals/architecture.md}.
 */
package io.replicatedlog.primary;
