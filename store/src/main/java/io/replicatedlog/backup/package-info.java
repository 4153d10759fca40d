/**
 * Copies of a log outside its nodes: saves a running log, checks the copy, and restores it as a new log.
 *
 * <p>Start with {@link io.replicatedlog.backup.BackupFile}, which describes the format, and
 * {@link io.replicatedlog.backup.Archive}. Pages: {@code docs/operate/backup.md}, {@code docs/compliance/archives.md}.
 */
package io.replicatedlog.backup;
