package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.access.AccessRefusedException.Reason;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where requests carry their token.
 *
 * @param cookie the name of a cookie that may hold the token, in place of {@code Authorization}
 */
public record TokenPlace(Optional<String> cookie) {

    private static final String SCHEME = "Bearer";

    /** @throws AccessRefusedException if {@link #find} finds no token */
    public String token(Optional<String> authorization, Function<String, Optional<String>> cookies) {
        return find(authorization, cookies)
                .orElseThrow(() -> new AccessRefusedException(
                        Reason.MISSING_TOKEN,
                        "Send a valid token: Authorization: Bearer …"
                                + cookie.map(name -> ", or Cookie: " + name + "=…")
                                        .orElse("")));
    }

    /**
     * A bearer token wins, because a program has chosen it. The cookie comes before other credentials, which a browser may add for a proxy.
     *
     * @param cookies returns the value of a cookie by its name
     */
    public Optional<String> find(Optional<String> authorization, Function<String, Optional<String>> cookies) {
        Optional<String> ofHeader = authorization.map(TokenPlace::withoutScheme).filter(text -> !text.isEmpty());
        return ofHeader.filter(any -> authorization.get().regionMatches(true, 0, SCHEME, 0, SCHEME.length()))
                .or(() -> cookie.flatMap(cookies).filter(text -> !text.isEmpty()))
                .or(() -> ofHeader);
    }

    /** A token alone counts too, and so does the password of Basic authentication. Empty for another scheme. */
    private static String withoutScheme(String authorization) {
        int space = authorization.indexOf(' ');
        if (space < 0) {
            return SCHEME.equalsIgnoreCase(authorization) ? "" : authorization;
        }
        String scheme = authorization.substring(0, space);
        String credentials = authorization.substring(space).strip();
        if ("Basic".equalsIgnoreCase(scheme)) {
            return password(credentials);
        }
        return SCHEME.equalsIgnoreCase(scheme) ? credentials : "";
    }

    /** A token has no colon, but a user name may have one. */
    private static String password(String credentials) {
        try {
            String pair = new String(Base64.getDecoder().decode(credentials), UTF_8);
            return pair.substring(pair.lastIndexOf(':') + 1).strip();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
