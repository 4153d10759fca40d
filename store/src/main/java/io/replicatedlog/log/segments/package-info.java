/**
 * The log in files. Read {@link io.replicatedlog.log.segments.SegmentedLog} first: it owns the locks, and appends,
 * forces and reads. {@code LogRecovery} opens the files after a crash, and {@code Repair} replaces damaged entries with
 * those of other nodes. {@link io.replicatedlog.log.segments.DirectoryScan} finds the intact records of a directory
 * without opening the log.
 */
package io.replicatedlog.log.segments;
