package io.replicatedlog.cli.consume;

import io.replicatedlog.cli.audit.Words;
import io.replicatedlog.cli.shell.Lines;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Words for the parts of a consumer in an answer of {@code /api/v1/consumers}. */
public final class ConsumerWords {

    private ConsumerWords() {}

    /** @param counted has the members {@code count} and {@code complete} */
    public static String count(JsonObject counted, String one, String many) {
        return (counted.getBoolean("complete") ? "" : "at least ")
                + Words.count(counted.getJsonNumber("count").longValue(), one, many);
    }

    /** @param entry has the member {@code timestamp} */
    public static String age(JsonObject entry) {
        Duration age = Duration.between(
                Instant.ofEpochMilli(entry.getJsonNumber("timestamp").longValue()), Instant.now());
        if (age.toMinutes() < 2) {
            return Math.max(0, age.toSeconds()) + "s";
        }
        return age.toHours() < 2 ? age.toMinutes() + "m" : age.toHours() + "h";
    }

    public static List<String> problems(JsonObject consumer) {
        return consumer.getJsonArray("problems").getValuesAs((JsonString text) -> Lines.printable(text.getString()));
    }
}
