package io.replicatedlog.age;

import java.util.UUID;

/**
 * What a node has measured, for programs that do not run long enough to measure time themselves.
 *
 * @param ages of the committed entries, at the moment of the reading
 * @param process drawn at each start of the node
 * @param uptimeMs on its monotonic clock. Between two readings of one process, at least their difference has passed
 */
public record AgeReading(UUID logId, Ages ages, UUID process, long uptimeMs) {

    public static final String PATH = "/api/v1/ages";

    /** A line with the log, the process and the uptime, and then {@link Ages#text}. */
    public String text() {
        return logId + " " + process + " " + uptimeMs + "\n" + ages.text();
    }

    /**
     * The inverse of {@link #text}.
     *
     * @throws IllegalArgumentException for another text
     */
    public static AgeReading parse(String text) {
        String[] parts = text.split("[ \n]", 4);
        if (parts.length < 4) {
            throw new IllegalArgumentException("Not the measured ages of a node");
        }
        return new AgeReading(
                UUID.fromString(parts[0]), Ages.parse(parts[3]), UUID.fromString(parts[1]), Long.parseLong(parts[2]));
    }
}
