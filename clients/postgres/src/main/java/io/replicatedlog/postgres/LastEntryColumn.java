package io.replicatedlog.postgres;

import io.replicatedlog.client.Bookmark;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The last entry that a command has passed, by which the command notices a reverted log, as in {@code B 17@3}. The forks of a restored
 * log come first, as in {@code 12/A B 17@3}, because they relate it to another restore of the same backup. Release 0.11.0 ignores such a value.
 *
 * <p>Tables of release 0.6.0 lack the column, so only this process remembers the value. Not thread-safe.
 */
public final class LastEntryColumn {
    /** Selects the column from the state {@code s}; NULL if that table lacks it. */
    public static final String SELECTED = "to_jsonb(s) ->> 'last_entry'";

    private static final Pattern VALUE = Pattern.compile("(?:(?<forks>\\S+) )?(?<log>\\S+) (?<entry>\\S+)");

    private boolean exists;
    private String remembered = "";

    /** Adds the last entry and the forks to a stored position. Release 0.6.0 may have moved that position to another log. */
    public Bookmark read(Bookmark position, String selected) {
        exists = selected != null;
        String text = exists && !selected.isEmpty() ? selected : remembered;
        Matcher value = VALUE.matcher(text);
        return value.matches() && value.group("log").equals(position.logId())
                ? Bookmark.parse(position + ";" + value.group("entry")
                        + (value.group("forks") == null ? "" : ";" + value.group("forks")))
                : position;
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
        String[] parts = position.text().split(";");
        return (parts.length > 2 ? parts[2] + ' ' : "") + position.logId() + ' ' + position.lastEntry();
    }

    /** The database may have this position from now on. */
    public void stored(Bookmark position) {
        remembered = value(position);
    }
}
