package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.History;
import io.replicatedlog.client.internal.http.NodeRequest;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A place in one log: the application has read a {@link Feed} up to here. A read continues at a bookmark, and an append
 * can {@linkplain AppendOptions#expectedEnd(Bookmark) expect} that a stream has nothing new after it. Both also work in a
 * restored log, and fail with a {@link LogReplacedException} if that has lost entries below the bookmark.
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
        String[] parts = text.split(";", 3);
        if (parts.length > 1) {
            Bookmark place = parse(parts[0]);
            History history = parts.length > 2 ? History.parse(place.logId, parts[2].strip()) : null;
            return new ReadDetails("", false, false, Position.parse(parts[1]), history)
                    .attachTo(new Bookmark(place.logId, place.offset));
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
        return new ReadDetails("", false, false, entry, ReadDetails.of(this).history())
                .attachTo(new Bookmark(logId, offset));
    }

    /** Returns the text to store: that of {@link #toString}, the {@link #lastEntry}, and the ancestors of a restored log. */
    public String text() {
        String forks = history().forksText();
        if (!forks.isEmpty()) {
            return this + ";" + lastEntry() + ";" + forks;
        }
        return lastEntry().offset() < 0 ? toString() : this + ";" + lastEntry();
    }

    /** Returns this bookmark at another offset of its log, without a {@link #lastEntry}. */
    public Bookmark at(long other) {
        return new ReadDetails(
                        "", false, false, Position.START, ReadDetails.of(this).history())
                .attachTo(new Bookmark(logId, other));
    }

    History history() {
        History own = ReadDetails.of(this).history();
        return own == null ? History.of(logId) : own;
    }

    /** Returns the request, which only a log with the entries below this bookmark may answer. */
    NodeRequest placing(NodeRequest request) {
        return request.with(NodeRequest.PLACE, logId.isEmpty() ? "" : history().place(offset));
    }

    /**
     * Returns one bookmark for the entries below two, in the newer of their logs.
     *
     * @throws LogReplacedException if no log can have them all
     */
    Bookmark furthest(Bookmark other) {
        boolean isNewer = other.logId.isEmpty() || history().continues(other.logId);
        Bookmark newer = isNewer ? this : other;
        Bookmark older = isNewer ? other : this;
        if (older.logId.isEmpty()) {
            return newer;
        }
        if (older.offset > newer.history().sharedWith(older.history()).orElse(-2)) {
            throw new LogReplacedException("The conditions come from different logs " + List.of(logId, other.logId)
                    + "; read the streams again");
        }
        return newer.at(Math.max(offset, other.offset))
                .withLastEntry(lastEntry().furthest(other.lastEntry()));
    }

    /** Returns the bookmark as text: the offset or {@code start}, then a slash and the id of the log if it is known. */
    @Override
    public String toString() {
        return (offset < 0 ? "start" : Long.toString(offset)) + (logId.isEmpty() ? "" : "/" + logId);
    }
}
