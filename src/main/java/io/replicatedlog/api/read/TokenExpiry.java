package io.replicatedlog.api.read;

import io.replicatedlog.access.Caller;
import io.replicatedlog.runtime.Clock;
import jakarta.ws.rs.core.SecurityContext;
import java.util.concurrent.TimeUnit;

/** The remaining validity of a client's token, which limits how long the client may wait for entries. */
final class TokenExpiry {

    private static final long FOR_EVER_MS = TimeUnit.DAYS.toMillis(36_500);

    private TokenExpiry() {}

    /**
     * The remaining validity of a request's token, in milliseconds; a century if clients need no token.
     *
     * @return 0 if the token has expired, which is tolerated for some minutes because clocks differ
     */
    static long leftMs(SecurityContext security) {
        return security.getUserPrincipal() instanceof Caller caller
                ? Math.max(0, caller.expiresMs() - Clock.SYSTEM.wallClockMs())
                : FOR_EVER_MS;
    }
}
