package io.replicatedlog.api;

import io.replicatedlog.runtime.RoleSettings;
import jakarta.json.JsonString;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The name and the roles of a client, from the claims of its verified token.
 *
 * @param claims returns a claim by its name, as Java or JSON value; {@code null} if the token lacks it
 */
record TokenClaims(Function<String, Object> claims, RoleSettings settings) {

    /** The first of the claims that MicroProfile JWT takes for the name; empty if the token has none. */
    Optional<String> name() {
        return Stream.of("upn", "preferred_username", "sub")
                .flatMap(claim -> text(claims.apply(claim)).stream())
                .findFirst();
    }

    /** A group may have a slash in front, as Keycloak writes the path of a group at the top. */
    boolean hasRole(String role) {
        return Stream.concat(Stream.of("groups"), settings.claim().stream())
                        .flatMap(path -> at(path, claims))
                        .anyMatch(named -> named.equals(role) || named.equals("/" + role))
                || text(claims.apply("sub"))
                        .filter(subject -> settings.bySubject()
                                .getOrDefault(subject, Set.of())
                                .contains(role))
                        .isPresent();
    }

    /** The texts at a path. A dot can also be a part of a name, as in a URL. */
    private static Stream<String> at(String path, Function<String, ?> members) {
        Object whole = members.apply(path);
        if (whole != null) {
            Stream<?> values = whole instanceof Collection<?> list ? list.stream() : Stream.of(whole);
            return values.flatMap(value -> text(value).stream());
        }
        for (int dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (members.apply(path.substring(0, dot)) instanceof Map<?, ?> object) {
                return at(path.substring(dot + 1), object::get);
            }
        }
        return Stream.empty();
    }

    private static Optional<String> text(Object value) {
        Object plain = value instanceof JsonString json ? json.getString() : value;
        return plain instanceof String text && !text.isEmpty() ? Optional.of(text) : Optional.empty();
    }
}
