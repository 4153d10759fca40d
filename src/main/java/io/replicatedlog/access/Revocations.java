package io.replicatedlog.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toUnmodifiableSet;

import io.replicatedlog.configuration.AccessFiles;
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
import java.util.Set;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The names, token ids and whole tokens in {@value #SETTING}, which is read again and again. Thread-safe. */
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
            return first;
        } catch (IOException e) {
            throw AccessFiles.unusable(
                    SETTING, file, "a text file with a name, token id or token on each line", file, e);
        }
    }

    /** Reads the file now, and from now on. */
    public static Revocations follow(Path file, Scheduler scheduler) {
        Revocations followed = read(file);
        followed.warnOfUnreadableToken(file);
        scheduler.every(PERIOD_MS, () -> followed.readAgain(file));
        return followed;
    }

    /** Comments and the order of the lines do not change the fingerprint, and a token counts as its id. */
    private void remember(byte[] bytes) throws IOException {
        lastBytes = bytes;
        fingerprint = Fingerprint.of(text(bytes)
                .lines()
                .map(Revocations::entry)
                .filter(entry -> !entry.isEmpty() && !isComment(entry))
                .toList());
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
        List<String> entries =
                new String(lastBytes, UTF_8).lines().map(Revocations::entry).toList();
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
        return !present.isEmpty()
                && (present.contains(canonical(caller.name())) || present.contains(canonical(caller.tokenId())));
    }

    private void readAgain(Path file) {
        try {
            byte[] bytes = bytes(file);
            if (Arrays.equals(bytes, lastBytes)) {
                revoked = lastRead;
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
