package io.replicatedlog.client;

import java.util.OptionalLong;

/**
 * The client does not know whether the log has the message. Usually the time-out expired, or the client was closed,
 * after the message had been sent and before enough nodes had confirmed it. The log stores the message once or not at
 * all, and possibly later, after messages that are appended next.
 *
 * <p>If the message had its {@linkplain AppendOptions#key own key}, append it again. Otherwise no retry is safe, even if a read
 * does not find the message yet.
 */
public final class OutcomeUnknownException extends LogException {
    private static final long serialVersionUID = 1L;

    /** -1 if unknown. */
    private final long since;

    OutcomeUnknownException(String message, OptionalLong since, Throwable cause) {
        super(message, cause);
        this.since = since.orElse(-1);
    }

    /** @param last the failure of the last attempt, which alone would mean that the log does not have the message */
    static OutcomeUnknownException despite(LogException last, OptionalLong since) {
        return new OutcomeUnknownException(
                "An earlier attempt may have stored the message; the last attempt failed: " + last.getMessage(),
                since,
                last);
    }

    /**
     * Returns the lowest offset that the message can have, if the log has the message: start reading there. Empty if
     * the client had appended nothing before this message.
     */
    public OptionalLong since() {
        return since < 0 ? OptionalLong.empty() : OptionalLong.of(since);
    }
}
