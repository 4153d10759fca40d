package io.replicatedlog.api.append;

import io.replicatedlog.http.ShortBody;
import io.replicatedlog.primary.PendingAppends.Outcome;
import jakarta.json.JsonObject;
import java.nio.charset.StandardCharsets;

/**
 * The answer to an append.
 *
 * @param offset of the entry, or of the first of several
 * @param timestamp of the entries, in milliseconds since 1970-01-01 UTC; a repeated append gets the original
 *     timestamp
 * @param count of messages; {@code null} unless they were sent as a list
 * @param w the number of nodes required to acknowledge, including the primary
 * @param acks how many nodes had stored the messages when this answer was created; 0 if not even the primary had
 * @param satisfied {@code false} if the append timed out, otherwise {@code null}
 */
public record AppendAnswer(long offset, long timestamp, Integer count, int w, int acks, Boolean satisfied) {

    /** The path of the last entry. */
    String location() {
        return "/api/v1/entries/" + (offset + (count == null ? 0 : count - 1));
    }

    /** Serializes to JSON without binding, which takes a tenth of the time of an append. */
    public ShortBody toBody() {
        StringBuilder json = new StringBuilder(96)
                .append("{\"offset\":")
                .append(offset)
                .append(",\"timestamp\":")
                .append(timestamp);
        if (count != null) {
            json.append(",\"count\":").append(count);
        }
        json.append(",\"w\":").append(w).append(",\"acks\":").append(acks);
        if (satisfied != null) {
            json.append(",\"satisfied\":").append(satisfied);
        }
        return new ShortBody(json.append('}').toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Reads what {@link #toBody} has written. */
    static AppendAnswer of(JsonObject json) {
        return new AppendAnswer(
                json.getJsonNumber("offset").longValue(),
                json.getJsonNumber("timestamp").longValue(),
                json.containsKey("count") ? json.getInt("count") : null,
                json.getInt("w"),
                json.getInt("acks"),
                json.getBoolean("satisfied", true) ? null : Boolean.FALSE);
    }

    /**
     * @param outcome of the last message
     * @param count of messages
     */
    static AppendAnswer of(Outcome outcome, long timestamp, int count, boolean isBulk) {
        return new AppendAnswer(
                outcome.offset() - (count - 1),
                timestamp,
                isBulk ? count : null,
                outcome.w(),
                outcome.acks(),
                outcome.satisfied() ? null : Boolean.FALSE);
    }
}
