package io.replicatedlog.cli.consume;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;

/** Writes a name where not every character can stand. */
final class PercentEncoding {

    private PercentEncoding() {}

    /** As the HTTP binding of CloudEvents demands. */
    static String forHeader(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte next : text.getBytes(UTF_8)) {
            if (next > ' ' && next <= '~' && next != '"' && next != '%') {
                encoded.append((char) next);
            } else {
                encoded.append("%%%02X".formatted(next));
            }
        }
        return encoded.toString();
    }

    /** Java would replace a character that the locale lacks with a question mark, and two writers would look alike. */
    static String forEnvironment(String text) {
        Charset locale = Charset.forName(System.getProperty("native.encoding"));
        return locale.newEncoder().canEncode(text) ? text : forHeader(text);
    }
}
