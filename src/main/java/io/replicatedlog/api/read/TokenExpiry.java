package io.replicatedlog.api.read;

import io.replicatedlog.runtime.Clock;
import jakarta.ws.rs.core.SecurityContext;
import java.security.Principal;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.jwt.JsonWebToken;

/** The remaining validity of a client's token, which limits how long the client may wait for entries. */
final class TokenExpiry {

    private static final long FOR_EVER_MS = TimeUnit.DAYS.toMillis(36_500);

    private TokenExpiry() {}

    /**
     * The remaining validity of a request's token, in milliseconds; a century if clients need no token.
     *
     * @return 0 if the token has expired, which the platform tolerates for some minutes because clocks differ
     */
    static long leftMs(SecurityContext security) {
        Principal client = security.getUserPrincipal();
        return client == null
                ? FOR_EVER_MS
                : leftMs(client); // separate: its class exists only with client authentication
    }

    private static long leftMs(Principal client) {
        long endsMs = TimeUnit.SECONDS.toMillis(((JsonWebToken) client).getExpirationTime());
        return Math.max(0, endsMs - Clock.SYSTEM.wallClockMs());
    }
}
