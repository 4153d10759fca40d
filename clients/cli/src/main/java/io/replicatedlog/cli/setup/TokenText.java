package io.replicatedlog.cli.setup;

import com.nimbusds.jwt.EncryptedJWT;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import io.replicatedlog.cli.shell.CommandFailure;
import java.text.ParseException;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a token of any issuer. Checks no signature, and never repeats the token. */
public final class TokenText {

    private TokenText() {}

    /** @param text may have {@code Bearer} before the token, and line ends in it */
    public static List<String> describe(String text, Instant now) {
        JWTClaimsSet claims = claims(text.replaceFirst("(?is)^.*Bearer\\s", "").replaceAll("[\\s\"']", ""));
        Object groups = claims.getClaim("groups");
        String roles = (groups instanceof Collection<?> list ? list.stream() : Stream.ofNullable(groups))
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
        return List.of(
                "Name:  "
                        + Stream.of("upn", "preferred_username", "sub")
                                .map(claims::getClaim)
                                .filter(name -> name instanceof String given && !given.isEmpty())
                                .findFirst()
                                .orElse("none"),
                "Id:    " + Objects.requireNonNullElse(claims.getJWTID(), "none; to revoke this token, list all of it"),
                "Roles: " + (roles.isEmpty() ? "none in the claim groups" : roles),
                "End:   "
                        + Optional.ofNullable(claims.getExpirationTime())
                                .map(Date::toInstant)
                                .map(end -> end + (end.isAfter(now) ? "" : " (expired)"))
                                .orElse("none"));
    }

    private static JWTClaimsSet claims(String token) {
        try {
            JWT parsed = JWTParser.parse(token);
            if (parsed instanceof EncryptedJWT) {
                throw new CommandFailure("The token is encrypted, so only a node can read it");
            }
            return parsed.getJWTClaimsSet();
        } catch (ParseException e) {
            throw new CommandFailure("This is no whole token: a JWT has three parts, with dots between them", e);
        }
    }
}
