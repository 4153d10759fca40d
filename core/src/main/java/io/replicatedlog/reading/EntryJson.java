package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import java.io.IOException;

/** Writes entries as JSON, each on one line. Stateless. */
public final class EntryJson {

    private EntryJson() {}

    /** @param asJson whether a message that is a JSON object or array becomes the member {@code data} */
    public static void write(Entry entry, boolean asJson, TextOutput json) throws IOException {
        String message = entry.message();
        json.append("{\"offset\":")
                .append(entry.offset())
                .append(",\"epoch\":")
                .append(entry.epoch())
                .append(",\"timestamp\":")
                .append(entry.timestamp());
        if (asJson && JsonText.isStructure(message)) {
            // In valid JSON, line ends are white space.
            json.append(",\"data\":")
                    .append(message, part -> part.replace('\n', ' ').replace('\r', ' '));
        } else {
            json.append(",\"message\":").quote(message);
        }
        if (!entry.stream().isEmpty()) {
            json.append(",\"stream\":").quote(entry.stream());
        }
        if (!entry.writer().isEmpty()) {
            json.append(",\"by\":").quote(entry.writer());
        }
        if (entry.kind() == Entry.Kind.ERASED || entry.kind() == Entry.Kind.ERASURE) {
            json.append(entry.kind() == Entry.Kind.ERASED ? ",\"erased\":true" : ",\"erasure\":true");
        }
        json.append("}");
    }

    /** Writes a page of entries with its offsets, and flushes the output. */
    public static void writePage(Excerpt excerpt, boolean asJson, TextOutput text) throws IOException {
        text.append("{\"entries\":[");
        String[] separator = {""};
        long next = excerpt.read(entry -> {
            write(entry, asJson, text.append(separator[0]));
            separator[0] = ",";
        });
        EntrySource source = excerpt.source();
        text.append("],\"next\":" + next + ",\"start\":" + excerpt.log().start());
        if (!source.isOneStream()) {
            text.append(",\"end\":" + (source.hasGaps() ? source.end() : excerpt.end()));
        }
        text.append(",\"committed\":" + excerpt.committed() + (excerpt.isTrimmed() ? ",\"trimmed\":true" : ""));
        text.append(excerpt.lacksErased() ? ",\"erased\":true}" : "}").flush();
    }
}
