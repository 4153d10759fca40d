package io.replicatedlog.cli;

import io.replicatedlog.client.Level;
import java.util.Locale;

/** The values of {@code --level}: the levels that show only committed entries. */
enum ReadLevel {
    LINEARIZABLE,
    COMMITTED;

    Level level() {
        return Level.valueOf(name());
    }

    /** The spelling in the completion. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
