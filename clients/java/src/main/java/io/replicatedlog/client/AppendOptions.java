package io.replicatedlog.client;

import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Options of an append: write concern, idempotency key and condition. Immutable; each method returns new options:
 *
 * <pre>{@code
 * log.append("order 17 was paid", new AppendOptions().w(WriteConcern.ALL).key("payment-17"));
 * }</pre>
 *
 * <p>Appends with keys and conditions share requests. Each of them has its own outcome.
 */
public final class AppendOptions {

    /** The expected end of an empty stream, which is the offset of {@link Bookmark#START}. */
    static final long EMPTY = -1;

    /** The keys that the log accepts as {@code Idempotency-Key}. */
    private static final Pattern KEY = Pattern.compile("[!#-~]{1,200}");

    private final WriteConcern w;
    private final String key;
    private final OptionalLong since;
    private final OptionalLong expectedEnd;

    /** The log and the last entry that the conditions come from; its offset does not count. */
    private final Bookmark origin;

    /**
     * Creates the default options: {@link WriteConcern#MAJORITY}, a key that the client generates, and no condition.
     */
    public AppendOptions() {
        this(WriteConcern.MAJORITY, null, OptionalLong.empty(), OptionalLong.empty(), Bookmark.START);
    }

    private AppendOptions(WriteConcern w, String key, OptionalLong since, OptionalLong expectedEnd, Bookmark origin) {
        this.w = w;
        this.key = key;
        this.since = since;
        this.expectedEnd = expectedEnd;
        this.origin = origin;
    }

    /** Sets the number of nodes that must store the message before the log answers. */
    public AppendOptions w(WriteConcern nodes) {
        return new AppendOptions(Objects.requireNonNull(nodes, "w"), key, since, expectedEnd, origin);
    }

    /**
     * Sets the {@code Idempotency-Key}. The log stores the same message with the same key only once. The application
     * can therefore append the message again: after an {@link OutcomeUnknownException}, from another client, or after a
     * restart.
     *
     * @param name 1 to 200 printable ASCII characters without spaces and quotes, such as the id of an order
     * @throws IllegalArgumentException if the name has other characters or another length
     */
    public AppendOptions key(String name) {
        if (!KEY.matcher(name).matches()) {
            throw new IllegalArgumentException("Invalid key \"" + name
                    + "\": expected 1 to 200 printable ASCII characters without spaces and quotes");
        }
        return new AppendOptions(w, name, since, expectedEnd, origin);
    }

    /**
     * Marks the append as a possible repetition: the application may have appended the message before, with the same
     * key, when the log had reached this offset. The log remembers a key for a limited time. With this option a
     * repetition after that time fails with {@link OutcomeUnknownException}; without this option the log may store the
     * message twice.
     *
     * @param end an offset that the log had reached before the first attempt: {@link OutcomeUnknownException#since}, or
     *     the result of {@link LogClient#end} for {@link Level#COMMITTED}
     */
    public AppendOptions since(long end) {
        return new AppendOptions(w, key, OptionalLong.of(requireOffset(end)), expectedEnd, origin);
    }

    /**
     * Sets a condition: the log stores the message only if the log ends at this offset, which becomes the offset of the
     * message. Otherwise the append fails with a {@link RefusedException} that has the actual
     * {@link RefusedException#end end}.
     *
     * <p>For a message of a {@linkplain LogStream stream}, the condition concerns the stream: it must have no entry at
     * or after this offset. Messages of other streams do not matter.
     *
     * <p>An offset names no log, so this condition can also hold in a restored log. {@link #expectedEnd(Bookmark)} cannot.
     *
     * @param end the result of {@link LogClient#end} for {@link Level#LINEARIZABLE}, or one more than the offset of the
     *     last append; for a stream, the offset of {@link FeedPage#next} in a page of this stream
     */
    public AppendOptions expectedEnd(long end) {
        return new AppendOptions(w, key, since, OptionalLong.of(requireOffset(end)), Bookmark.START);
    }

    /**
     * Sets a condition like {@link #expectedEnd(long)}, which holds only in a log with the entries below the bookmark. In another log the
     * append fails with a {@link LogReplacedException}.
     *
     * @param end {@link FeedPage#next} of a read of the stream, or of the whole log for a message without a stream
     */
    public AppendOptions expectedEnd(Bookmark end) {
        return new AppendOptions(w, key, since, OptionalLong.of(end.offset()), end);
    }

    /**
     * Sets a condition: the log stores the message only if its {@linkplain LogStream stream} has no entries. Replaces
     * the {@linkplain #expectedEnd(long) expected end}. Not for a message without a stream.
     */
    public AppendOptions expectedEmpty() {
        return expectedEnd(Bookmark.START);
    }

    private static long requireOffset(long end) {
        if (end < 0) {
            throw new IllegalArgumentException("Invalid end of the log: expected 0 or more, not " + end);
        }
        return end;
    }

    WriteConcern w() {
        return w;
    }

    /** Returns the key; {@code null} if the client generates one. */
    String key() {
        return key;
    }

    OptionalLong since() {
        return since;
    }

    /** Returns the expected end of the log or of the stream; {@link #EMPTY} for a stream without entries. */
    OptionalLong expectedEnd() {
        return expectedEnd;
    }

    /** Returns the log in which the condition can hold; empty for any log. */
    String logId() {
        return origin.logId();
    }

    /** Returns the place that the log must continue for the condition to hold; {@link Bookmark#START} for any log. */
    Bookmark origin() {
        return origin.logId().isEmpty() ? Bookmark.START : origin;
    }

    /** Returns these options for an append whose conditions come from this place. */
    AppendOptions from(Bookmark place) {
        return new AppendOptions(w, key, since, expectedEnd, place);
    }

    AppendOptions withoutCondition() {
        return new AppendOptions(w, key, since, OptionalLong.empty(), Bookmark.START);
    }

    /** Returns whether messages with these options can share a key that the client generates. */
    boolean isPlain() {
        return key == null && since.isEmpty() && expectedEnd.isEmpty();
    }
}
