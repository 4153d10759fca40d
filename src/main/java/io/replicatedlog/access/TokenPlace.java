package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.access.AccessRefusedException.Reason;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;

/**
 * Where requests carry their token.
 *
 * @param cookie the name of the cookie with the token; empty if the token is in {@code Authorization}
 */
public record TokenPlace(Optional<String> cookie) {

    private static final String SCHEME = "Bearer";

    /**
     * @param cookies returns the value of a cookie by its name
     * @throws AccessRefusedException if the request has no token in this place
     */
    public String token(Optional<String> authorization, Function<String, Optional<String>> cookies) {
        Optional<String> token =
                cookie.isPresent() ? cookies.apply(cookie.get()) : authorization.map(TokenPlace::withoutScheme);
        return token.filter(text -> !text.isEmpty())
                .orElseThrow(() -> new AccessRefusedException(
                        Reason.MISSING_TOKEN,
                        "Send a valid token: "
                                + cookie.map(name -> "Cookie: " + name + "=…").orElse("Authorization: Bearer …")));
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
