package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NodeRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in one log: the application has read a {@link Feed} up to here. A read continues at a bookmark, and an append
 * can {@linkplain AppendOptions#expectedEnd(Bookmark) expect} that a stream has nothing new after it. Both fail with a
 * {@link LogReplacedException} if the log has been restored or replaced since.
 *
 * <p>An application stores a bookmark as text:
 *
 * <pre>{@code
 * Bookmark from = stored == null ? Bookmark.START : Bookmark.parse(stored);
 * log.feed("order-*").follow(from, event -> save(event, event.bookmark().text())); // in one transaction
 * }</pre>
 *
 * @param logId the id of the log; empty if it is unknown, and then any log is accepted
 * @param offset the lowest offset that the application has not read; -1 for {@link #START}
 */
public record Bookmark(String logId, long offset) {

    /** Before the first entry that a log still has. As a condition, it expects a stream without entries. */
    public static final Bookmark START = new Bookmark("", -1);

    private static final Pattern TEXT = Pattern.compile("(start|[0-9]{1,18})(?:/(.+))?");

    /** @throws IllegalArgumentException if no log can have this id or this offset */
    public Bookmark {
        if (!NodeRequest.LOG_ID.matcher(logId).matches() || offset < -1) {
            throw new IllegalArgumentException("Invalid bookmark: log \"" + logId + "\", offset " + offset);
        }
    }

    /**
     * Parses the result of {@link #text} or {@link #toString}. Also accepts an offset alone, and the text of a {@link Position};
     * these name no log.
     *
     * @throws IllegalArgumentException if the text is none of these
     */
    public static Bookmark parse(String text) {
        int separator = text.indexOf(';');
        if (separator >= 0) {
            return parse(text.substring(0, separator)).withLastEntry(Position.parse(text.substring(separator + 1)));
        }
        if (text.contains("@")) {
            return new Bookmark("", Position.parse(text).offset() + 1);
        }
        Matcher bookmark = TEXT.matcher(text.strip());
        if (!bookmark.matches()) {
            throw new IllegalArgumentException("Invalid bookmark \"" + text
                    + "\": expected \"start\" or an offset, and optionally a slash and the id of the log");
        }
        return new Bookmark(
                bookmark.group(2) == null ? "" : bookmark.group(2),
                bookmark.group(1).equals("start") ? -1 : Long.parseLong(bookmark.group(1)));
    }

    /**
     * Returns the last entry that the reader has passed; {@link Position#START} if that is unknown. A log whose disks were reverted keeps
     * its id, but lacks this entry. A read from this bookmark then fails with a {@link LogReplacedException}.
     * The result is no component, so {@code equals} ignores it.
     */
    public Position lastEntry() {
        return ReadDetails.of(this).lastEntry();
    }

    /** Returns this bookmark with a committed entry as its {@link #lastEntry}. */
    public Bookmark withLastEntry(Position entry) {
        return new ReadDetails("", false, false, entry).attachTo(new Bookmark(logId, offset));
    }

    /** Returns the text to store: that of {@link #toString}, and the {@link #lastEntry}. */
    public String text() {
        return lastEntry().offset() < 0 ? toString() : this + ";" + lastEntry();
    }

    /** Returns the bookmark as text: the offset or {@code start}, then a slash and the id of the log if it is known. */
    @Override
    public String toString() {
        return (offset < 0 ? "start" : Long.toString(offset)) + (logId.isEmpty() ? "" : "/" + logId);
    }
}
