package io.replicatedlog.cli.calls;

import io.replicatedlog.client.Level;
import java.util.Locale;

/** The values of {@code --level}: the levels that show only committed entries. */
public enum ReadLevel {
    LINEARIZABLE,
    COMMITTED;

    public Level level() {
        return Level.valueOf(name());
    }

    /** The spelling in the completion. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
