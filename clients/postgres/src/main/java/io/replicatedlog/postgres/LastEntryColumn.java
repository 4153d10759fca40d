package io.replicatedlog.postgres;

import io.replicatedlog.client.Bookmark;
import io.replicatedlog.client.Position;

/**
 * The last entry that a command has passed, by which the command notices a reverted log. Tables of release 0.6.0 lack the column, so only
 * this process remembers the entry. Not thread-safe.
 */
public final class LastEntryColumn {
    /** Selects the column from the state {@code s}; NULL if that table lacks it. */
    public static final String SELECTED = "to_jsonb(s) ->> 'last_entry'";

    private boolean exists;
    private String remembered = "";

    /** Adds the last entry to a stored position. Release 0.6.0 may have moved that position to another log. */
    public Bookmark read(Bookmark position, String selected) {
        exists = selected != null;
        String text = exists && !selected.isEmpty() ? selected : remembered;
        String log = position.logId() + ' ';
        return text.startsWith(log) ? position.withLastEntry(Position.parse(text.substring(log.length()))) : position;
    }

    /** Returns whether the last {@link #read} has found the column. */
    public boolean exists() {
        return exists;
    }

    /** An assignment with the parameter {@link #value}. Without the column it changes nothing. */
    public String assignment() {
        return exists ? "last_entry = ?" : "one = (?::text IS NOT NULL)";
    }

    public static String value(Bookmark position) {
        return position.logId() + ' ' + position.lastEntry();
    }

    /** The database may have this position from now on. */
    public void stored(Bookmark position) {
        remembered = value(position);
    }
}
