/**
 * An auditor's evidence, in the formats of transparency logs: C2SP's tlog-tiles, tlog-checkpoint, signed-note and
 * tlog-proof. These classes know files and hashes, and no nodes. Failures of the file system are unchecked.
 */
package io.replicatedlog.cli.audit;
