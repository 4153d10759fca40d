package io.replicatedlog.identity;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Locale;
import java.util.Optional;
import java.util.zip.CRC32C;

/** Text whose last line is the CRC-32C of the lines before. */
public final class CheckedText {

    private static final String CHECKSUM = "crc32c ";

    private CheckedText() {}

    /** @param lines each with its line end */
    public static byte[] encode(String lines) {
        return (lines + checksum(lines)).getBytes(UTF_8);
    }

    /** The lines before the checksum; empty if the checksum does not match. */
    public static Optional<String> decode(byte[] content) {
        String text = new String(content, UTF_8);
        int end = text.lastIndexOf(CHECKSUM);
        return end >= 0 && text.substring(end).equals(checksum(text.substring(0, end)))
                ? Optional.of(text.substring(0, end))
                : Optional.empty();
    }

    private static String checksum(String lines) {
        CRC32C crc = new CRC32C();
        crc.update(lines.getBytes(UTF_8));
        return CHECKSUM + String.format(Locale.ROOT, "%08x\n", crc.getValue());
    }
}
