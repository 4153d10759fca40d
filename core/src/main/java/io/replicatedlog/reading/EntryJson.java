package io.replicatedlog.reading;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.replicatedlog.log.Entry;
import java.io.IOException;
import java.io.Writer;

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

    public static CharSequence quoted(String text) {
        return quote(text, new StringBuilder(text.length() + 2));
    }

    /** Writes a page of entries with its offsets, and flushes the writer. */
    public static void writePage(Excerpt excerpt, boolean asJson, Writer text) throws IOException {
        text.write("{\"entries\":[");
        String[] separator = {""};
        long next = excerpt.read(entry -> {
            text.append(separator[0]).append(of(entry, asJson));
            separator[0] = ",";
        });
        EntrySource source = excerpt.source();
        text.write("],\"next\":" + next + ",\"start\":" + excerpt.log().start());
        if (!source.isOneStream()) {
            text.write(",\"end\":" + (source.hasGaps() ? source.end() : excerpt.end()));
        }
        text.write(",\"committed\":" + excerpt.committed() + (excerpt.isTrimmed() ? ",\"trimmed\":true" : ""));
        text.append(excerpt.lacksErased() ? ",\"erased\":true}" : "}").flush();
    }

    private static StringBuilder quote(String text, StringBuilder json) {
        return json.append('"')
                .append(JsonStringEncoder.getInstance().quoteAsString(text))
                .append('"');
    }
}
