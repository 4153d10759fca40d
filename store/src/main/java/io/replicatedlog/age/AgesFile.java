package io.replicatedlog.age;

import java.util.UUID;

/**
 * The measured ages in a data directory. The file is a {@code CheckedText}: a line with the log and the epoch, and then {@link Ages#text}.
 *
 * @param epoch of the entry before the {@linkplain Ages#end end of the ages}. An entry of a later epoch has replaced the one that was
 *     measured, and is new
 */
public record AgesFile(UUID logId, long epoch, Ages ages) {

    public static final String NAME = "ages";

    /** Reads the inverse of {@link #text}, and the notes of retention and expiry up to release 0.11.0, which name no epoch. */
    public static AgesFile parse(String text) {
        String[] parts = text.split("\n", 2);
        String[] head = parts[0].split(" ");
        return new AgesFile(
                UUID.fromString(head[0]),
                head.length > 1 ? Long.parseLong(head[1]) : Long.MAX_VALUE,
                Ages.parse(parts[1]));
    }

    public String text() {
        return logId + " " + epoch + "\n" + ages.text();
    }
}
