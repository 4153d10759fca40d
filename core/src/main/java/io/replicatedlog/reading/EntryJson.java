package io.replicatedlog.reading;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.replicatedlog.log.Entry;

/** Writes entries as JSON, each on one line. Stateless. */
public final class EntryJson {

    /** The size of an entry's JSON beside its message, roughly. */
    private static final int FRAME_CHARS = 160;

    private EntryJson() {}

    /** @param asJson whether a message that is a JSON object or array becomes the member {@code data} */
    public static String of(Entry entry, boolean asJson) {
        String message = entry.message();
        StringBuilder json = new StringBuilder(FRAME_CHARS + message.length())
                .append("{\"offset\":")
                .append(entry.offset())
                .append(",\"epoch\":")
                .append(entry.epoch())
                .append(",\"timestamp\":")
                .append(entry.timestamp());
        if (asJson && JsonText.isStructure(message)) {
            // In valid JSON, line ends are white space.
            json.append(",\"data\":").append(message.replace('\n', ' ').replace('\r', ' '));
        } else {
            quote(message, json.append(",\"message\":"));
        }
        if (!entry.stream().isEmpty()) {
            quote(entry.stream(), json.append(",\"stream\":"));
        }
        if (!entry.writer().isEmpty()) {
            quote(entry.writer(), json.append(",\"by\":"));
        }
        if (entry.kind() != Entry.Kind.MESSAGE) {
            json.append(entry.kind() == Entry.Kind.ERASED ? ",\"erased\":true" : ",\"erasure\":true");
        }
        return json.append('}').toString();
    }

    static CharSequence quoted(String text) {
        return quote(text, new StringBuilder(text.length() + 2));
    }

    private static StringBuilder quote(String text, StringBuilder json) {
        return json.append('"')
                .append(JsonStringEncoder.getInstance().quoteAsString(text))
                .append('"');
    }
}
