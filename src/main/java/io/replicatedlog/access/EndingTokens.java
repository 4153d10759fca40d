package io.replicatedlog.access;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/** The tokens that clients still use shortly before their end, and that a person must renew. Thread-safe. */
final class EndingTokens {

    /** A program renews a token with a shorter life by itself. */
    private static final long MIN_LIFE_MS = Duration.ofDays(7).toMillis();

    private static final long MAX_NOTICE_MS = Duration.ofDays(14).toMillis();

    /** Longer than the pause of a nightly job. */
    private static final long IN_USE_MS = Duration.ofHours(26).toMillis();

    /** Each name becomes a series of metrics. */
    private static final int MAX_TOKENS = 100;

    private static final Logger LOG = Logger.getLogger(EndingTokens.class.getName());

    private record Token(String name, String id, long expiresMs) {}

    private record Use(Caller caller, long atMs) {}

    private final Map<Token, Use> lastUses = new ConcurrentHashMap<>();

    /** The reminder covers the last quarter of a token's life, but at most two weeks. */
    static long remindFromMs(long validFromMs, long expiresMs) {
        long lifeMs = expiresMs - validFromMs;
        return validFromMs == 0 || lifeMs < MIN_LIFE_MS
                ? Long.MAX_VALUE
                : expiresMs - Math.min(MAX_NOTICE_MS, lifeMs / 4);
    }

    void used(Caller caller, long nowMs) {
        Token token = new Token(caller.name(), caller.tokenId(), caller.expiresMs());
        if ((lastUses.size() < MAX_TOKENS || lastUses.containsKey(token))
                && lastUses.put(token, new Use(caller, nowMs)) == null) {
            LOG.warning("The token of " + token.name() + " expires at " + Instant.ofEpochMilli(token.expiresMs())
                    + "; renew it before then");
        }
    }

    /** Of several tokens with one name, the one that ends first. */
    Map<String, Long> remainingSeconds(long nowMs, Revocations revocations) {
        lastUses.values().removeIf(use -> nowMs - use.atMs() > IN_USE_MS || revocations.has(use.caller()));
        return lastUses.keySet().stream()
                .collect(Collectors.toMap(Token::name, token -> (token.expiresMs() - nowMs) / 1_000, Math::min));
    }
}
