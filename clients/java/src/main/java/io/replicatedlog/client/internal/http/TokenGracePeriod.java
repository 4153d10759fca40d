package io.replicatedlog.client.internal.http;

/**
 * Decides whether a refused token is a final answer. An application may renew its token shortly after the old one has
 * expired. Therefore status 401 is not final for a grace period, in which the client repeats the request with the
 * current token. Not thread-safe.
 */
public final class TokenGracePeriod {

    private static final int UNAUTHORIZED = 401;

    private static final long GRACE_PERIOD_MS = 10_000;

    private final boolean hasToken;

    /** The time of the first refusal since a node last accepted the token; negative if there was none. */
    private long refusedSinceMs = -1;

    /** @param hasToken true if requests carry a token */
    public TokenGracePeriod(boolean hasToken) {
        this.hasToken = hasToken;
    }

    /** Returns whether the client must not repeat the request after this answer. */
    public boolean isFinal(Reply reply, long nowMs) {
        if (reply.status() != UNAUTHORIZED || !hasToken) {
            return reply.isFinal();
        }
        refusedSinceMs = refusedSinceMs < 0 ? nowMs : refusedSinceMs;
        return nowMs - refusedSinceMs >= GRACE_PERIOD_MS;
    }

    /** Ends the grace period, because a node has accepted the token. */
    public void accepted() {
        refusedSinceMs = -1;
    }
}
