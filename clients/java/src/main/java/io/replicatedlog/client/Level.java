package io.replicatedlog.client;

import java.util.Locale;

/** The consistency level of a read: selects the entries that a reader receives. */
public enum Level {
    /** All entries that the node stores. A fail-over can remove some of these entries. */
    LOCAL,
    /** Entries that a majority of the nodes stores. These entries never change again. */
    COMMITTED,
    /**
     * Like {@link #COMMITTED}, with every entry that was committed on any node when the read started. Not for
     * following.
     */
    LINEARIZABLE;

    String parameter() {
        return name().toLowerCase(Locale.ROOT);
    }
}
