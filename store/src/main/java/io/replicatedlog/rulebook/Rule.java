package io.replicatedlog.rulebook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One rule, such as {@code hold acme:*}, {@code expire mail-* 90d} or {@code keep 7y}. A higher amount never deletes more.
 *
 * @param subject the streams, or the name or id of a token; empty for a rule about the whole log
 * @param limit as written; empty if the kind has none, and in a request to remove a rule
 * @param amount the limit in milliseconds or bytes; 0 without one
 */
public record Rule(Kind kind, String subject, String limit, long amount) {

    public static final long MIN_BYTES = 4_096;
    public static final long MAX_BYTES = Long.MAX_VALUE / 4;

    private static final int MAX_TOKEN_BYTES = 256;

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\p{Cs}]");

    /** The kinds, in the order in which they are listed. */
    public enum Kind {
        HOLD("STREAMS", ""),
        PROTECT("STREAMS", ""),
        KEEP("", "AGE"),
        EXPIRE("STREAMS", "AGE"),
        RETENTION("", "AGE"),
        RETENTION_BYTES("", "BYTES"),
        REVOKE("TOKEN", "");

        private final String subject;
        private final String limit;

        Kind(String subject, String limit) {
            this.subject = subject;
            this.limit = limit;
        }

        /** Returns whether such a rule deletes entries. The others forbid something. */
        public boolean deletes() {
            return this == EXPIRE || this == RETENTION || this == RETENTION_BYTES;
        }

        public boolean hasStreams() {
            return "STREAMS".equals(subject);
        }

        private String form() {
            return words(toString(), subject, limit);
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /** A log has at most one rule with each key. */
    public record Key(Kind kind, String subject) {}

    public static Rule of(Kind kind, String subject) {
        return new Rule(kind, subject, "", 0);
    }

    public static Rule of(Kind kind, String subject, Age age) {
        return new Rule(kind, subject, age.text(), age.ms());
    }

    public static Rule ofBytes(long bytes) {
        return new Rule(Kind.RETENTION_BYTES, "", Long.toString(bytes), bytes);
    }

    /** @throws IllegalArgumentException with the cause, unless the text is a rule */
    public static Rule parse(String text) {
        return parse(text, true);
    }

    /** As {@link #parse}, but the limit may be missing. */
    public static Rule parseToRemove(String text) {
        return parse(text, false);
    }

    private static Rule parse(String text, boolean needsLimit) {
        String[] parts = text.strip().split("\\s+", 2);
        Kind kind = Stream.of(Kind.values())
                .filter(known -> known.toString().equals(parts[0]))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("a rule is one of: "
                        + String.join(
                                ", ", Stream.of(Kind.values()).map(Kind::form).toList())));
        String rest = parts.length < 2 ? "" : parts[1];
        if (kind == Kind.REVOKE) {
            return revoking(rest)
                    .orElseThrow(
                            () -> new IllegalArgumentException("revoke needs the id or the name of a token, of at most "
                                    + MAX_TOKEN_BYTES + " bytes and without control characters"));
        }
        List<String> words = new ArrayList<>(rest.isEmpty() ? List.of() : List.of(rest.split("\\s+")));
        int subjects = kind.subject.isEmpty() ? 0 : 1;
        int most = subjects + (kind.limit.isEmpty() ? 0 : 1);
        if (words.size() > most || words.size() < (needsLimit ? most : subjects)) {
            throw new IllegalArgumentException("write it as " + kind.form());
        }
        String subject = subjects == 0 ? "" : streams(kind, words.removeFirst());
        if (words.isEmpty()) {
            return of(kind, subject);
        }
        return kind == Kind.RETENTION_BYTES ? bytes(words.getFirst()) : of(kind, subject, age(kind, words.getFirst()));
    }

    /** Empty if no token can have this name or id. */
    public static Optional<Rule> revoking(String token) {
        return Optional.of(token)
                .filter(text -> !text.isEmpty() && isText(text, MAX_TOKEN_BYTES))
                .map(text -> of(Kind.REVOKE, text));
    }

    /** Returns whether this is one line that people can read in a terminal. */
    static boolean isText(String text, int maxBytes) {
        return !CONTROL.matcher(text).find() && text.getBytes(UTF_8).length <= maxBytes;
    }

    private static String streams(Kind kind, String text) {
        if (kind == Kind.EXPIRE
                ? !Erasure.isSelection(text)
                : !StreamPattern.of(text).isValid()) {
            throw new IllegalArgumentException("STREAMS is a name, or a prefix"
                    + (kind == Kind.EXPIRE ? " that is not empty" : "") + " with * behind it; a name has "
                    + StreamName.ALLOWED);
        }
        if (kind != Kind.EXPIRE && text.startsWith(StreamName.FAILED)) {
            throw new IllegalArgumentException(
                    "the records of failed:… are erased with the entries that they copy, so name the streams of those");
        }
        return text;
    }

    private static Age age(Kind kind, String text) {
        Age age = (kind == Kind.RETENTION ? Age.of(text) : Age.ofOrForever(text)).unambiguous();
        if (age.ms() == 0) {
            throw new IllegalArgumentException("an age must be above zero");
        }
        return age;
    }

    private static Rule bytes(String text) {
        long bytes = text.matches("[0-9]{1,18}|[12][0-9]{18}") ? Long.parseLong(text) : 0;
        if (bytes < MIN_BYTES || bytes > MAX_BYTES) {
            throw new IllegalArgumentException("BYTES is a whole number from " + MIN_BYTES + " to " + MAX_BYTES);
        }
        return ofBytes(bytes);
    }

    private static String words(String... words) {
        return String.join(" ", Stream.of(words).filter(word -> !word.isEmpty()).toList());
    }

    public Key key() {
        return new Key(kind, subject);
    }

    public StreamPattern streams() {
        return StreamPattern.of(subject);
    }

    public Age age() {
        return new Age(limit, amount);
    }

    /** Returns whether both rules mean the same, however their limits are written. */
    public boolean isSame(Rule other) {
        return kind == other.kind && subject.equals(other.subject) && amount == other.amount;
    }

    /** Returns whether this is a retention that a minimum age would always overrule. */
    public boolean contradicts(Rule keep) {
        return kind == Kind.RETENTION && amount < keep.amount
                || kind == Kind.RETENTION_BYTES && keep.age().isForever();
    }

    /** This rule as a setting of a node, such as {@code replicatedlog.keep=90d}. */
    public String asSetting() {
        if (kind == Kind.REVOKE) {
            return "the line " + subject + " of replicatedlog.revoked-file";
        }
        return "replicatedlog." + kind + "=" + subject + (subject.isEmpty() || limit.isEmpty() ? "" : "=") + limit;
    }

    /** The text that {@link #parse} reads. */
    @Override
    public String toString() {
        return words(kind.toString(), subject, limit);
    }
}
