package io.replicatedlog.api.read;

import io.replicatedlog.http.JsonBody;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.reading.Cursor;
import io.replicatedlog.reading.EntryJson;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.Excerpt;
import io.replicatedlog.reading.LogReads;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ReadShare;
import io.replicatedlog.reading.TextOutput;
import io.replicatedlog.search.Csv;
import io.replicatedlog.search.EntryColumns;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Writes what any source answers: as a response in one of these formats, or as {@link Events}. */
enum ReadFormat {
    PAGE,
    LINES,
    CSV,
    HEADERS,
    /** The messages alone. */
    MESSAGES,
    /** The messages, and the offset at which they continue. */
    MESSAGES_AND_NEXT;

    /** The header with the start offset of the log. */
    static final String START = "Log-Start";

    /** The header with the end offset. The entity tag has the same value, but proxies may change it. */
    private static final String END = "Log-End";

    /** The header that says that a stream has lost its first entries. */
    private static final String TRIMMED = "Log-Trimmed";

    /** The header that says that erased entries are left out. */
    private static final String ERASED = "Log-Erased";

    private static final String END_OF_EVENT = "\n\n";

    /** A cell of CSV in memory, with its copies. */
    private static final long CELL_BYTES = 200 << 10;

    /** One entry a line if the client prefers that; otherwise a page. */
    static ReadFormat accepted(HttpHeaders headers) {
        return headers.getAcceptableMediaTypes().stream()
                .findFirst()
                .filter(type -> type.toString().startsWith(JsonBody.ND_JSON))
                .map(type -> LINES)
                .orElse(PAGE);
    }

    /** Adds the end offset, which clients send as {@code If-Match} of an append. */
    static Response ending(Response.ResponseBuilder response, long end) {
        return response.header(END, end).tag(Long.toString(end)).build();
    }

    /** The heap that writing needs beside the entries. */
    long heapBytes(ReadParameters given) {
        return this == CSV ? CELL_BYTES * given.columns().fields().size() : 0;
    }

    /** Checks the parameters of this format, before the read begins. */
    Function<Excerpt, Response> responses(ReadParameters given, ReadShare share) {
        if (this == CSV) {
            Csv csv = given.csv();
            EntryColumns columns = given.columns();
            return excerpt ->
                    response(excerpt, out -> write(excerpt, columns, csv, share, out), "text/csv;charset=utf-8");
        }
        boolean asJson = given.asJson();
        return excerpt -> response(
                excerpt,
                out -> write(excerpt, asJson, out),
                this == LINES ? JsonBody.ND_JSON : MediaType.APPLICATION_JSON);
    }

    private Response response(Excerpt excerpt, StreamingOutput body, String type) {
        Response.ResponseBuilder response = this == HEADERS ? Response.ok() : Response.ok(body, type);
        if (this == HEADERS || excerpt.source().hasGaps()) {
            response.header(START, excerpt.log().start());
        }
        excerpt.lastEntry().ifPresent(last -> response.header(LastEntry.HEADER, last.toString()));
        if (excerpt.isTrimmed()) {
            response.header(TRIMMED, true);
        }
        if (excerpt.lacksErased()) {
            response.header(ERASED, true);
        }
        return this == MESSAGES || this == MESSAGES_AND_NEXT ? response.build() : ending(response, excerpt.end());
    }

    /** A page that goes backwards has no end for a condition. */
    static Response response(NewestFirst page, EntrySource source, LogReads reads, boolean asJson) {
        String rest = "],\"next\":" + (page.before() - 1) + ",\"more\":" + page.hasMore()
                + ",\"start\":" + reads.log().start()
                + (source.isOneStream() ? "" : ",\"end\":" + source.end())
                + ",\"committed\":" + reads.committed().get()
                + (page.isTrimmed() ? ",\"trimmed\":true" : "")
                + (page.lacksErased() ? ",\"erased\":true}" : "}");
        StreamingOutput body = out -> {
            TextOutput text = new TextOutput(out);
            text.append("{\"entries\":[");
            String separator = "";
            for (Entry entry : page.entries()) {
                EntryJson.write(entry, asJson, text.append(separator));
                separator = ",";
            }
            text.append(rest).flush();
        };
        return Response.ok(body, MediaType.APPLICATION_JSON)
                .header(TRIMMED, page.isTrimmed() ? true : null)
                .header(ERASED, page.lacksErased() ? true : null)
                .build();
    }

    private static void write(Excerpt excerpt, EntryColumns columns, Csv csv, ReadShare share, OutputStream out)
            throws IOException {
        TextOutput text = new TextOutput(out);
        text.append(Csv.BYTE_ORDER_MARK).append(csv.row(columns.headings())).append(Csv.LINE_END);
        excerpt.read(entry -> text.append(share.parse(entry.message(), () -> csv.row(columns.cells(entry))))
                .append(Csv.LINE_END));
        text.flush();
    }

    private void write(Excerpt excerpt, boolean asJson, OutputStream out) throws IOException {
        TextOutput text = new TextOutput(out);
        if (this == LINES) {
            excerpt.read(entry -> {
                EntryJson.write(entry, asJson, text);
                text.append("\n");
            });
            text.flush();
            return;
        }
        if (this == PAGE) {
            EntryJson.writePage(excerpt, asJson, text);
            return;
        }
        text.append("{\"messages\":[");
        String[] separator = {""};
        long next = excerpt.read(entry -> {
            text.append(separator[0]).quote(entry.message());
            separator[0] = ",";
        });
        text.append(this == MESSAGES ? "]" : "],\"next\":" + next);
        text.append("}").flush();
    }

    /** Text that is made while it is written. */
    interface Text {
        void writeTo(TextOutput out) throws IOException;
    }

    /** Collects server-sent events. The {@link EventId} of each one has the offset before the client's next entry. */
    record Events(List<Text> texts, boolean asJson, EventId.Format ids) implements Cursor.Events, Text {

        Events(boolean asJson, EventId.Format ids) {
            this(new ArrayList<>(), asJson, ids);
        }

        @Override
        public void writeTo(TextOutput out) throws IOException {
            for (Text text : texts) {
                text.writeTo(out);
            }
        }

        /**
         * A text without an entry, which shows that the connection works. Its event gives the client an id to resume
         * from, and has data, because some libraries drop an id without data. The Java client reads the line before it.
         */
        String idle(Cursor cursor) {
            long next = cursor.next();
            String line = cursor.source().hasGaps()
                    ? "id: " + ids.of(next - 1)
                    : ": end " + cursor.source().end();
            return line + "\n\n"
                    + event(
                            "position",
                            next - 1,
                            "{\"next\":" + next
                                    + cursor.lastEntry()
                                            .map(last -> ",\"lastEntry\":\"" + last + "\"")
                                            .orElse("") + "}");
        }

        @Override
        public void entry(Entry entry) {
            texts.add(out -> {
                EntryJson.write(entry, asJson, out.append(head("entry", ids.of(entry.offset(), entry.epoch()))));
                out.append(END_OF_EVENT);
            });
        }

        @Override
        public void cut(long end) {
            texts.add(out -> out.append(event("cut", end - 1, "{\"end\":" + end + "}")));
        }

        @Override
        public void trimmed(long start) {
            texts.add(out -> out.append(event("trimmed", start - 1, "{\"start\":" + start + "}")));
        }

        @Override
        public void erased(long from) {
            texts.add(out -> out.append(event("erased", from - 1, "{\"erased\":true,\"from\":" + from + "}")));
        }

        /** One event, whose data must be on one line. */
        private String event(String name, long offset, String data) {
            return head(name, ids.of(offset)) + data + END_OF_EVENT;
        }

        private static String head(String name, String id) {
            return "event: " + name + "\nid: " + id + "\ndata: ";
        }
    }
}
