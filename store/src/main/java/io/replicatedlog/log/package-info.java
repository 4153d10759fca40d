/**
 * The append-only log of one node: the {@link io.replicatedlog.log.Entry}, its encoding as a record, and the
 * {@link io.replicatedlog.log.Log} that stores records in order and without gaps. The log in memory is here; the log in
 * files is in {@code segments}. Plain Java: no CDI, clock or network, and no knowledge of other nodes.
 */
package io.replicatedlog.log;
