package io.replicatedlog.cli.audit;

import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads keys, checkpoints and receipts, also after an editor or a shell of Windows has saved them. */
final class SavedText {

    /** Enough for a receipt with 16 post-quantum signatures of witnesses, in UTF-16. */
    static final int MAX_BYTES = 256 * 1024;

    private SavedText() {}

    /** The text with LF as line end, and without a byte-order mark or white space around it and after its lines. */
    static String read(Path file) {
        try {
            return TextEncoding.decode(bytes(file, MAX_BYTES))
                    .strip()
                    .lines()
                    .map(String::stripTrailing)
                    .collect(Collectors.joining("\n"));
        } catch (CharacterCodingException e) {
            throw new EvidenceException(file + " is cut off, or is not saved as UTF-8");
        }
    }

    static byte[] bytes(Path file, int maxBytes) {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new EvidenceException(file + " is too large: the limit is " + maxBytes / 1024 + " KiB");
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(FileSteps.named(file, e));
        }
    }

    static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Empty unless {@link #base64} gives exactly this text; Java alone would ignore missing padding and unused bits. */
    static Optional<byte[]> fromBase64(String text) {
        try {
            return Optional.of(Base64.getDecoder().decode(text))
                    .filter(bytes -> base64(bytes).equals(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
