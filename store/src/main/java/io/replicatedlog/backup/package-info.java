/**
 * Copies of a log outside its nodes: saves a running log, checks the copy, and restores it as a new log.
 *
 * <p>Start with {@link io.replicatedlog.backup.BackupFile}, which describes the format. Page: {@code docs/operations.md}.
 */
package io.replicatedlog.backup;
