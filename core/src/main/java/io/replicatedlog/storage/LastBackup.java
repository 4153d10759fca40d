package io.replicatedlog.storage;

import java.util.Optional;
import java.util.UUID;

/**
 * The last backup that a client has reported to a node as stored.
 *
 * @param before the end of its entries
 * @param atMs in milliseconds since 1970-01-01 UTC
 */
public record LastBackup(UUID logId, long before, long atMs) {

    String text() {
        return logId + " " + before + " " + atMs;
    }

    static Optional<LastBackup> parse(String text) {
        String[] parts = text.strip().split(" ");
        return text.strip().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}( [0-9]{1,18}){2}")
                ? Optional.of(
                        new LastBackup(UUID.fromString(parts[0]), Long.parseLong(parts[1]), Long.parseLong(parts[2])))
                : Optional.empty();
    }
}
