package io.replicatedlog.reading;

/** The guarantee that an entry must have before readers see it. */
public enum ReadLevel {
    /** This node holds the entry, as durably as its storage allows. The entry may still be lost with this node. */
    LOCAL,
    /** This node holds the entry and knows that a majority does. The entry is never lost. */
    COMMITTED
}
