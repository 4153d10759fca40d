package io.replicatedlog.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.Erasure;
import java.util.List;

/** Appends messages of streams, and erasures, in the epoch 1. */
public final class SampleErasures {

    private SampleErasures() {}

    public static long append(Log log, String stream, String message) {
        return append(log, "key of " + message, stream, message, Entry.Kind.MESSAGE);
    }

    /** Erases what these streams have so far. */
    public static long erase(Log log, String streams) {
        return erase(log, new Erasure(streams, log.end()));
    }

    public static long erase(Log log, Erasure erasure) {
        return append(log, "", Erasure.STREAM, erasure.message(""), Entry.Kind.ERASURE);
    }

    private static long append(Log log, String key, String stream, String message, Entry.Kind kind) {
        byte[] label = RecordFormat.label(key, stream, RecordFormat.UNKNOWN_PREVIOUS, kind, "writer");
        long offset = log.append(1, 1_000 + log.end(), label, List.of(message.getBytes(UTF_8)));
        log.force();
        return offset;
    }
}
