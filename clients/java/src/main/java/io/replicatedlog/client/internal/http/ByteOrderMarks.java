package io.replicatedlog.client.internal.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;

import java.util.regex.Pattern;

/** Drops the marks that Windows tools write. No decoder of the JDK drops that of UTF-8, or chooses between UTF-8 and UTF-16. */
public final class ByteOrderMarks {

    /** The character itself, or its UTF-8 read as Latin-1. */
    private static final Pattern MARK = Pattern.compile("\\uFEFF|\\xEF\\xBB\\xBF");

    private ByteOrderMarks() {}

    /** Decodes a file of ASCII characters, which may be saved as UTF-8 or UTF-16. Other bytes are read as Latin-1. */
    public static String asciiText(byte[] content) {
        boolean isUtf16 = content.length > 0 && (content[0] == (byte) 0xFF || content[0] == (byte) 0xFE);
        return without(new String(content, isUtf16 ? UTF_16 : ISO_8859_1));
    }

    public static String without(String text) {
        return MARK.matcher(text).replaceAll("");
    }
}
