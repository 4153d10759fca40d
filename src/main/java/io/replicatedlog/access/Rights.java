package io.replicatedlog.access;

import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides what a token's roles allow. A role that this class does not understand allows nothing. The empty name stands for
 * the whole log, and for an entry without a stream: only unlimited roles cover it. Immutable.
 */
public final class Rights {

    public static final String READER = "log-reader";
    public static final String WRITER = "log-writer";
    public static final String BACKUP = "log-backup";
    public static final String ERASER = "log-eraser";
    public static final String TRIMMER = "log-trimmer";

    /** May send every request, including those of the testing API. */
    public static final String ADMIN = "log-admin";

    static final String CONSUMER = "log-consumer";
    private static final Set<String> UNLIMITED = Set.of(READER, WRITER, BACKUP, ERASER, TRIMMER, ADMIN);

    /** These streams of the log itself name the streams of every tenant. */
    private static final List<String> OF_ALL_TENANTS = List.of(Erasure.STREAM, StreamName.TRIMS, StreamName.RULES);

    /** The rights of every client without client authentication. */
    static final Rights ALL = new Rights(Set.of(ADMIN));

    private final Set<String> unlimited = new HashSet<>();
    private final StreamSet readable = new StreamSet();

    /** Without prefixes such as {@code log*}, which cover the {@link #OF_ALL_TENANTS} only by accident. */
    private final StreamSet readableOnPurpose = new StreamSet();

    private final StreamSet writable = new StreamSet();
    private final StreamSet erasable = new StreamSet();
    private final List<String> malformed = new ArrayList<>();

    public Rights(Set<String> roles) {
        for (String role : roles) {
            if (!grant(role)) {
                malformed.add(role);
            }
        }
    }

    /** @return false if the role is malformed */
    private boolean grant(String role) {
        if (UNLIMITED.contains(role)) {
            unlimited.add(role);
            return true;
        }
        String[] parts = role.split(":", 2);
        StreamPattern streams = StreamPattern.of(parts.length < 2 ? "" : parts[1]);
        if (!streams.isValid()) {
            return false;
        }
        switch (parts[0]) {
            case READER -> {
                readable.add(streams);
                if (streams.start().isEmpty() || streams.start().startsWith("log:")) {
                    readableOnPurpose.add(streams);
                }
            }
            case WRITER -> writable.add(streams);
            case ERASER -> erasable.add(streams);
            case CONSUMER ->
                StreamName.OF_CONSUMERS.forEach(start -> {
                    readable.add(StreamPattern.of(start + streams));
                    writable.add(StreamPattern.of(start + streams));
                });
            default -> {
                return false;
            }
        }
        return true;
    }

    /** The roles that allow nothing. */
    public List<String> malformed() {
        return List.copyOf(malformed);
    }

    /** Returns whether the token has an unlimited role, or that of an administrator. */
    public boolean has(String role) {
        return unlimited.contains(role) || unlimited.contains(ADMIN);
    }

    public boolean hasAnyRole() {
        return !unlimited.isEmpty() || !readable.isEmpty() || !writable.isEmpty() || !erasable.isEmpty();
    }

    public boolean readsSome() {
        return has(READER) || !readable.isEmpty();
    }

    public boolean writesSome() {
        return has(WRITER) || !writable.isEmpty();
    }

    public boolean erasesSome() {
        return has(ERASER) || !erasable.isEmpty();
    }

    /** @param streams a name, or a prefix with {@code *} */
    public boolean erases(String streams) {
        return has(ERASER) || erasable.includes(StreamPattern.of(streams));
    }

    public boolean reads(String stream) {
        return has(READER) || (OF_ALL_TENANTS.contains(stream) ? readableOnPurpose : readable).has(stream);
    }

    public boolean readsAll(StreamPattern streams) {
        return streams.isPrefix() ? unreadable(streams.start()).isEmpty() : reads(streams.start());
    }

    public boolean writes(String stream) {
        return has(WRITER) || writable.has(stream);
    }

    /** A condition shows whether a stream has changed, so it needs a role for that stream. */
    public boolean expects(String stream) {
        return reads(stream) || writes(stream);
    }

    /** Returns whether all roles name their streams, as those of a tenant do. */
    public boolean isLimited() {
        return unlimited.isEmpty();
    }

    /** Returns whether the token may learn of a rule for these streams. A rule can name another tenant. */
    public boolean seesRule(StreamPattern streams) {
        return !isLimited() || readable.overlaps(streams) || writable.overlaps(streams) || erasable.overlaps(streams);
    }

    /** The start of some names with this prefix that the token may not read; empty if it may read them all. */
    public Optional<String> unreadable(String prefix) {
        return has(READER)
                ? Optional.empty()
                : readable.uncovered(prefix)
                        .or(() -> OF_ALL_TENANTS.stream()
                                .filter(own -> own.startsWith(prefix) && !reads(own))
                                .findFirst());
    }

    /** The names and prefixes among which all readable streams are, in the order of their text. */
    public List<StreamPattern> readablePatterns() {
        return has(READER) ? List.of(StreamPattern.ofPrefix("")) : readable.patterns();
    }
}
