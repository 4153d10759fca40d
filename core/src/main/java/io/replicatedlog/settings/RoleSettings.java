package io.replicatedlog.settings;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toUnmodifiableSet;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The sources of a client's roles.
 *
 * @param claim the name of the one claim with roles; a dot leads into an object
 * @param bySubject roles for the tokens with this {@code sub}
 */
public record RoleSettings(String claim, Map<String, Set<String>> bySubject) {

    /** The claim of MicroProfile JWT. */
    public static final String GROUPS = "groups";

    public static final RoleSettings DEFAULT = new RoleSettings(GROUPS, Map.of());

    private static final String CLAIM = "replicatedlog.roles-claim";
    private static final String SUBJECTS = "replicatedlog.subject-roles";
    private static final Pattern PAIR = Pattern.compile(
            "(.*\\S)\\s*=\\s*(log-(?:reader|writer|admin|backup|eraser|trimmer|(?:reader|writer|consumer|eraser):(?:[\\w.~:-]{1,200}\\*?|\\*)))");

    /** @throws ConfigurationException if a value is invalid */
    static RoleSettings read(Function<String, Optional<String>> settings) {
        String claim = settings.apply(CLAIM).map(String::strip).orElse(GROUPS);
        if (!claim.matches("[^\\s,@]+")) {
            throw new ConfigurationException(CLAIM, claim, "the name of one claim, such as realm_access.roles");
        }
        return new RoleSettings(
                claim, settings.apply(SUBJECTS).map(RoleSettings::bySubject).orElse(Map.of()));
    }

    private static Map<String, Set<String>> bySubject(String pairs) {
        return Map.copyOf(Stream.of(pairs.split(","))
                .map(RoleSettings::pair)
                .collect(groupingBy(pair -> pair.group(1), mapping(pair -> pair.group(2), toUnmodifiableSet()))));
    }

    private static MatchResult pair(String text) {
        Matcher pair = PAIR.matcher(text.strip());
        if (!pair.matches()) {
            throw new ConfigurationException(
                    SUBJECTS,
                    text,
                    "SUBJECT=ROLE, comma-separated, with roles such as log-reader or log-writer:order-*");
        }
        return pair;
    }
}
