package io.replicatedlog.settings;

/** The configured role of a node at its first start. An election may change the role later. */
public enum Role {
    /** Creates the log, and accepts appends. */
    PRIMARY,
    /** Receives entries from the primary, and serves reads. */
    SECONDARY
}
