package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.replicatedlog.configuration.AccessFiles;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rules.Fingerprint;
import io.replicatedlog.time.Scheduler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The names, token ids and whole tokens in {@value #SETTING}, which is read again and again, and those that the log revokes. Thread-safe. */
public final class Revocations {

    /** Revokes no token. */
    public static final Revocations NONE = new Revocations(Set.of());

    private static final String SETTING = "replicatedlog.revoked-file";

    /** Event streams look at the list every 5 s, so they end within 7 s. */
    private static final long PERIOD_MS = 2_000;

    private static final int MAX_BYTES = 8 << 20;

    private static final String NOT_UTF_8 = "not valid UTF-8, perhaps UTF-16 or Latin-1; save it as UTF-8";

    /** Spaces of all kinds, and characters without a width, such as a byte-order mark. */
    private static final Pattern INVISIBLE_ENDS =
            Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|(?<![\\s\\p{Z}\\p{Cf}])[\\s\\p{Z}\\p{Cf}]++$");

    private static final Logger LOG = Logger.getLogger(Revocations.class.getName());

    /**
     * The entries of the last two reads. An editor or a shell empties the file before it writes, and a read in between
     * must not admit a revoked token.
     */
    private volatile Set<String> revoked;

    /** Used by one read at a time. */
    private Set<String> lastRead;

    private byte[] lastBytes = {};

    private volatile String fingerprint = Fingerprint.of(List.of());

    /** The lines that two reads in a row have found. The log keeps them, so a half-written one must not be among them. */
    private volatile List<Rule> rules = List.of();

    private boolean areRulesOutdated;

    private volatile BiPredicate<String, String> ofLog = (name, id) -> false;

    /** The cause of the last failure; empty after a success. */
    private String failure = "";

    private Revocations(Set<String> first) {
        revoked = first;
        lastRead = first;
    }

    /** @throws ConfigurationException if the file cannot be read */
    public static Revocations read(Path file) {
        try {
            byte[] bytes = bytes(file);
            Revocations first = new Revocations(entries(bytes));
            first.remember(bytes);
            first.settleRules();
            return first;
        } catch (IOException e) {
            throw AccessFiles.unusable(
                    SETTING, file, "a text file with a name, token id or token on each line", file, e);
        }
    }

    /**
     * @param file empty for none
     * @param ofLog tests the name and the id of a token
     */
    public static Revocations follow(Optional<Path> file, BiPredicate<String, String> ofLog, Scheduler scheduler) {
        Revocations followed = file.map(path -> follow(path, scheduler)).orElseGet(() -> new Revocations(Set.of()));
        followed.ofLog = ofLog;
        return followed;
    }

    /** Reads the file now, and from now on. */
    static Revocations follow(Path file, Scheduler scheduler) {
        Revocations followed = read(file);
        followed.warnOfUnreadableToken(file);
        scheduler.every(PERIOD_MS, () -> followed.readAgain(file));
        return followed;
    }

    /** Comments and the order of the lines do not change the fingerprint, and a token counts as its id. */
    private void remember(byte[] bytes) throws IOException {
        lastBytes = bytes;
        areRulesOutdated = true;
        fingerprint = Fingerprint.of(text(bytes)
                .lines()
                .map(Revocations::entry)
                .filter(entry -> !entry.isEmpty() && !isComment(entry))
                .toList());
    }

    /** With a token that is broken over lines, the log would keep the parts of a secret that is still valid. */
    private void settleRules() {
        if (areRulesOutdated) {
            areRulesOutdated = false;
            List<String> entries = lastEntries().stream()
                    .filter(entry -> !isComment(entry))
                    .distinct()
                    .toList();
            if (entries.stream().noneMatch(TokenId::isUnreadableIn)) {
                rules = entries.stream()
                        .flatMap(entry -> Rule.revoking(entry).stream())
                        .toList();
            }
        }
    }

    private List<String> lastEntries() {
        return new String(lastBytes, UTF_8).lines().map(Revocations::entry).toList();
    }

    /** The lines of the file, for the log to record; the same object until they change. */
    public List<Rule> rules() {
        return rules;
    }

    /**
     * What the log stores of a name, an id or a whole token.
     *
     * @throws IllegalArgumentException for a token whose id cannot be read
     */
    public static String subjectOf(String token) {
        String subject = TokenId.in(token).orElse(token);
        if (TokenId.isUnreadableIn(subject)) {
            throw new IllegalArgumentException("the token is incomplete or encrypted; give its id or its name");
        }
        return canonical(subject);
    }

    /** A line without its comment; for a token, its id. */
    private static String entry(String line) {
        String entry = canonical(withoutComment(line));
        return isComment(entry)
                ? entry
                : TokenId.in(entry).map(Revocations::canonical).orElse(entry);
    }

    private static boolean isComment(String entry) {
        return entry.startsWith("#");
    }

    /** The warning does not repeat the line, which may be a secret. */
    private void warnOfUnreadableToken(Path file) {
        List<String> entries = lastEntries();
        IntStream.range(0, entries.size())
                .filter(index -> !isComment(entries.get(index)) && TokenId.isUnreadableIn(entries.get(index)))
                .findFirst()
                .ifPresent(index -> LOG.warning("Line " + (index + 1) + " of " + file + " revokes nothing: its token is"
                        + " incomplete or encrypted. Write the whole token on one line, or its id, or its name"));
    }

    private static String withoutComment(String line) {
        return line.split("\\s#", 2)[0];
    }

    /** The same on nodes with the same list. */
    public String fingerprint() {
        return fingerprint;
    }

    boolean has(Caller caller) {
        Set<String> present = revoked;
        String name = canonical(caller.name());
        String id = canonical(caller.tokenId());
        return present.contains(name) || present.contains(id) || ofLog.test(name, id);
    }

    private void readAgain(Path file) {
        try {
            byte[] bytes = bytes(file);
            if (Arrays.equals(bytes, lastBytes)) {
                revoked = lastRead;
                settleRules();
            } else {
                Set<String> before = lastRead;
                lastRead = entries(bytes);
                remember(bytes);
                revoked = Stream.concat(before.stream(), lastRead.stream()).collect(toUnmodifiableSet());
                LOG.info("Read the changed list of revoked tokens from " + file);
                warnOfUnreadableToken(file);
            }
            if (!failure.isEmpty()) {
                LOG.info("The list of revoked tokens can be read again: " + file);
            }
            failure = "";
        } catch (IOException e) {
            if (!failure.equals(AccessFiles.reason(e))) {
                LOG.warning("Cannot read the list of revoked tokens from " + file + " (" + AccessFiles.reason(e)
                        + "); the last list stays in effect");
            }
            failure = AccessFiles.reason(e);
        }
    }

    private static byte[] bytes(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException("not a regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("larger than " + MAX_BYTES + " bytes");
            }
            return bytes;
        }
    }

    /** A name can contain {@code #}, so a line counts both with and without its comment. */
    private static Set<String> entries(byte[] bytes) throws IOException {
        return text(bytes)
                .lines()
                .flatMap(line -> Stream.of(canonical(line), entry(line)))
                .filter(entry -> !entry.isEmpty())
                .collect(toUnmodifiableSet());
    }

    /** UTF-16 is refused: a line that a shell appends to such a file would be misread, and revoke nothing. */
    private static String text(byte[] bytes) throws IOException {
        try {
            String text = UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            if (text.indexOf(0) >= 0) {
                throw new IOException(NOT_UTF_8);
            }
            return text;
        } catch (CharacterCodingException e) {
            throw new IOException(NOT_UTF_8, e);
        }
    }

    /** Removes the differences that an operator cannot see: at the ends, and between the two forms of an accented letter. */
    private static String canonical(String name) {
        String text = name.strip();
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > Byte.MAX_VALUE) {
                return Normalizer.normalize(INVISIBLE_ENDS.matcher(text).replaceAll(""), Normalizer.Form.NFC);
            }
        }
        return text;
    }
}
