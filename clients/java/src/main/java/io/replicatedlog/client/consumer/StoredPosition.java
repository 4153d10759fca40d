package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An entry of the stream {@code consumer:NAME}, a JSON object. The server's metrics and the console read it, too.
 *
 * @param streams what the consumer reads
 * @param next the consumer has handled all its entries below this offset; at most the offset of this entry
 * @param owner the active instance; empty for none
 * @param leaseMs the lease of the owner
 * @param serial counts the owner's appends, so that the owner knows when it has sent this one; 0 for a rewind
 */
record StoredPosition(String streams, long next, long generation, String owner, long leaseMs, long serial) {

    /** Any writer can store a position, and log lines and tables show its texts. */
    private static final Pattern PRINTABLE = Pattern.compile("\\p{Graph}{0,300}");

    /** @return empty if the entry is not a position, or points beyond itself, as it may in a copy of a log */
    static Optional<StoredPosition> parse(long offset, String message) {
        try {
            JsonObject json = ClientJson.object(message);
            String owner = json.getString("owner", "");
            return Optional.of(new StoredPosition(
                            json.getString("streams"),
                            number(json, "next"),
                            number(json, "generation"),
                            owner,
                            owner.isEmpty() ? 0 : number(json, "leaseMs"),
                            owner.isEmpty() ? 0 : number(json, "serial")))
                    .filter(stored -> PRINTABLE.matcher(stored.streams).matches()
                            && PRINTABLE.matcher(owner).matches())
                    .filter(stored -> stored.next >= 0 && stored.next <= offset)
                    .filter(stored -> stored.leaseMs >= 0 && stored.leaseMs <= ConsumerOptions.MAX_LEASE.toMillis());
        } catch (RuntimeException e) { // not JSON, or a member is missing or has another type
            return Optional.empty();
        }
    }

    private static long number(JsonObject json, String name) {
        return json.getJsonNumber(name).longValueExact();
    }

    String toJson() {
        JsonObjectBuilder json =
                ClientJson.newObject().add("streams", streams).add("next", next).add("generation", generation);
        if (!owner.isEmpty()) {
            json.add("owner", owner).add("leaseMs", leaseMs).add("serial", serial);
        }
        return json.build().toString();
    }
}
