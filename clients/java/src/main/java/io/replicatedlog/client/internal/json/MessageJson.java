package io.replicatedlog.client.internal.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

/**
 * Encodes messages as JSON strings in UTF-8, without quotes. Reads each byte of most messages once, and copies it once.
 */
public final class MessageJson {

    private static final byte[] HEX = "0123456789abcdef".getBytes(UTF_8);

    /** The size of the longest escape sequence. */
    private static final int ESCAPED_BYTES = "\\u0000".length();

    /**
     * 1 for each byte that may need an escape sequence, and for the question mark, which also replaces invalid
     * characters.
     */
    private static final byte[] SPECIAL = new byte[256];

    static {
        Arrays.fill(SPECIAL, 0, ' ', (byte) 1);
        SPECIAL['"'] = 1;
        SPECIAL['\\'] = 1;
        SPECIAL['?'] = 1;
    }

    private MessageJson() {}

    /**
     * Encodes a message. Rejects a message that the log would refuse, because the log would refuse all messages of the
     * same request.
     *
     * @param maxBytes the maximum size of the message in UTF-8
     * @throws IllegalArgumentException if the message is too large, or contains an unpaired surrogate
     */
    public static byte[] of(String message, int maxBytes) {
        byte[] utf8 = message.getBytes(UTF_8);
        if (utf8.length > maxBytes) {
            throw new IllegalArgumentException(
                    "A message can have at most " + maxBytes + " bytes in UTF-8, not " + utf8.length);
        }
        int special = 0;
        for (byte one : utf8) {
            special += SPECIAL[one & 0xFF];
        }
        if (special == 0) {
            return utf8;
        }
        requireCharacters(message);
        return escaped(utf8, special);
    }

    private static void requireCharacters(String message) {
        for (int i = 0; i < message.length(); i++) {
            if (Character.isSurrogate(message.charAt(i))) {
                if (!Character.isSupplementaryCodePoint(message.codePointAt(i))) {
                    throw new IllegalArgumentException(
                            "The message contains an unpaired surrogate, which is not a character, at index " + i);
                }
                i++;
            }
        }
    }

    private static byte[] escaped(byte[] utf8, int special) {
        byte[] json = new byte[utf8.length + special * (ESCAPED_BYTES - 1)];
        int length = 0;
        for (byte one : utf8) {
            if (one == '"' || one == '\\') {
                json[length++] = '\\';
                json[length++] = one;
            } else if (one >= 0 && one < ' ') {
                json[length++] = '\\';
                json[length++] = 'u';
                json[length++] = '0';
                json[length++] = '0';
                json[length++] = HEX[one >> 4];
                json[length++] = HEX[one & 0xF];
            } else {
                json[length++] = one;
            }
        }
        return Arrays.copyOf(json, length);
    }
}
