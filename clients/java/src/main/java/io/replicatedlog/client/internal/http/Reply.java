package io.replicatedlog.client.internal.http;

/**
 * The answer of a node.
 *
 * @param retryAfterMs the time that the client should wait before its next request to the node; 0 if not specified
 * @param logId the header {@code Log-Id}; empty if the answer has none
 * @param lastEntry the header {@code Log-Last-Entry}; empty if the answer has none
 */
public record Reply(int status, long retryAfterMs, String logId, String body, String lastEntry) {

    /** The status of a node that has another log than the client uses. It has done nothing. */
    public static final int WRONG_LOG = 421;

    public Reply(int status, long retryAfterMs, String logId, String body) {
        this(status, retryAfterMs, logId, body, "");
    }

    /**
     * Returns whether the request would fail on any node and at any time. Status 404 is not final: a server answers
     * with 404 while it starts. A redirect is final, because the client follows none.
     */
    public boolean isFinal() {
        return status >= 300 && status < 500 && status != 404 && status != 408 && status != WRONG_LOG && status != 429;
    }

    /** Returns the answer with another last entry. */
    public Reply after(String entry) {
        return new Reply(status, retryAfterMs, logId, body, entry);
    }
}
