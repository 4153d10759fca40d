package io.replicatedlog.storage;

/**
 * An event: the storage of this node has failed or works again.
 *
 * @param failed whether it has failed; otherwise it works again and holds everything that was durable before
 */
public record StorageChange(boolean failed) {}
