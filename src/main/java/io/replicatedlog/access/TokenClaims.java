package io.replicatedlog.access;

import static java.util.stream.Collectors.toUnmodifiableSet;

import io.replicatedlog.settings.RoleSettings;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The name and the roles of a client, from the claims of its verified token.
 *
 * @param claims returns a claim by its name; {@code null} if the token lacks it
 */
record TokenClaims(Function<String, Object> claims, RoleSettings settings) {

    /** The beginning of every role. Other groups take no memory. */
    private static final String ROLE = "log-";

    private static final Set<String> SCOPES = Set.of("scope", "scp");

    /** The first of the claims that MicroProfile JWT takes for the name; empty if the token has none. */
    Optional<String> name() {
        return Stream.of("upn", "preferred_username", "sub")
                .flatMap(claim -> text(claims.apply(claim)).stream())
                .findFirst();
    }

    /** A group may have a slash in front, as Keycloak writes the path of a group at the top. */
    Set<String> roles() {
        Stream<String> named = (RoleSettings.GROUPS.equals(settings.claim())
                        ? texts(settings.claim())
                        : rolesIn(settings.claim()))
                .map(role -> role.startsWith("/") ? role.substring(1) : role);
        Stream<String> granted = text(claims.apply("sub")).stream()
                .flatMap(subject -> settings.bySubject().getOrDefault(subject, Set.of()).stream());
        return Stream.concat(named, granted)
                .filter(role -> role.startsWith(ROLE))
                .collect(toUnmodifiableSet());
    }

    /** OAuth writes its scopes as one text, with spaces between them. The name of a group may have a space, and stays whole. */
    private Stream<String> rolesIn(String claim) {
        return texts(claim).flatMap(text -> {
            List<String> words = List.of(text.strip().split("\\s+"));
            return SCOPES.contains(claim) || words.stream().allMatch(word -> word.startsWith(ROLE))
                    ? words.stream()
                    : Stream.of(text);
        });
    }

    /** The value of a claim that is one text or a list. */
    Stream<String> texts(String path) {
        return at(path, claims);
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
        return value instanceof String text && !text.isEmpty() ? Optional.of(text) : Optional.empty();
    }
}
