package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * An entry of the stream {@code consumer:NAME}, in the format of {@code docs/positions.md}. The server's metrics and the console
 * read it, too.
 *
 * @param streams what the consumer reads; empty if the consumer is deleted
 * @param next the consumer has handled all its entries below this offset; at most the offset of this entry
 * @param owner the active instance; empty for none
 * @param leaseMs the lease of the owner
 * @param serial counts the owner's appends, so that the owner knows when it has sent this one; 0 for any other writer
 * @param attempts the attempts that the first unread entry has used if the owner ends without another position
 */
record StoredPosition(
        String streams,
        long next,
        long generation,
        String owner,
        long leaseMs,
        long serial,
        int attempts,
        Setbacks setbacks,
        Remarks remarks) {

    /** Any writer can store a position, and log lines and tables show its texts. */
    private static final Pattern PRINTABLE = Pattern.compile("\\p{Graph}{0,300}");

    private static final String HOLD = "hold";

    /**
     * The entries that the position has passed without handling them.
     *
     * @param failed the number of records in {@code failed:NAME} from {@code retried} on. Instances of 0.3.0 drop this number
     * @param retried the records below this offset are delivered again, or dismissed
     * @param retryUntil an operator asks to deliver the records below this offset again; 0 for no request
     * @param lostBelow a trim may have removed unhandled entries below this offset; 0 for no loss
     */
    record Setbacks(long failed, long retried, long retryUntil, long lostBelow) {
        static final Setbacks NONE = new Setbacks(0, 0, 0, 0);

        static Setbacks dismissedBelow(long offset) {
            return new Setbacks(0, offset, 0, 0);
        }
    }

    /**
     * What an owner tells operators and its successor. Other writers may drop these members, and a wrong one is ignored.
     *
     * @param waiting why the handler is unavailable; empty if it is not
     * @param takeOvers the parallel owners that have followed a silent one since the position last moved
     */
    record Remarks(String waiting, int takeOvers) {
        static final Remarks NONE = new Remarks("", 0);

        /** As JSON, a character takes at most two. The server accepts a position of 2,000. */
        private static final int MAX_CHARACTERS = 300;

        private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]+");

        Remarks {
            waiting = waiting.isEmpty()
                    ? waiting
                    : UNPRINTABLE
                            .matcher(waiting.substring(0, Math.min(waiting.length(), MAX_CHARACTERS)))
                            .replaceAll(" ");
        }
    }

    StoredPosition(
            String streams,
            long next,
            long generation,
            String owner,
            long leaseMs,
            long serial,
            int attempts,
            Setbacks setbacks) {
        this(streams, next, generation, owner, leaseMs, serial, attempts, setbacks, Remarks.NONE);
    }

    /** A position that no instance has stored. */
    static StoredPosition initial(String streams, long next, long generation, String owner, Setbacks setbacks) {
        return new StoredPosition(streams, next, generation, owner, 0, 0, 0, setbacks);
    }

    /** @param generation of the next consumer with this name */
    static StoredPosition deleted(long generation, long end) {
        return initial("", 0, generation, "", Setbacks.dismissedBelow(end));
    }

    boolean isDeleted() {
        return streams.isEmpty();
    }

    /** Returns this position as an operator changes it. */
    StoredPosition with(Setbacks changed) {
        return new StoredPosition(streams, next, generation, owner, leaseMs, 0, attempts, changed, remarks);
    }

    /** An entry that is no position, and so stops all instances. The newest position is at {@code from} or behind it. */
    static String hold(long from) {
        return ClientJson.newObject().add(HOLD, from).build().toString();
    }

    /** Returns the offset in a {@link #hold}; empty for any other entry. */
    static Optional<Long> heldFrom(FeedEvent.Entry entry) {
        return object(entry.message())
                .filter(json -> json.size() == 1 && json.get(HOLD) instanceof JsonNumber)
                .map(json -> json.getJsonNumber(HOLD).longValue())
                .filter(from -> from >= 0 && from <= entry.offset());
    }

    /** @return empty if {@link #require} fails */
    static Optional<StoredPosition> parse(long offset, String message) {
        try {
            return Optional.of(require(offset, message));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** @throws IllegalArgumentException if the entry is not a position, or points beyond itself, as it may in a copy of a log */
    static StoredPosition require(long offset, String message) {
        JsonObject json = object(message).orElseThrow(() -> new IllegalArgumentException("not a JSON object"));
        if (json.containsKey(HOLD)) {
            throw new IllegalArgumentException("a command is changing it; if that command has failed, repeat it");
        }
        long generation = number(json, "generation", Long.MAX_VALUE);
        if (JsonValue.TRUE.equals(json.get("deleted"))) {
            return deleted(generation, number(json, "retried", offset));
        }
        String streams = json.getString("streams", "");
        if (!Assignment.isSelection(streams)) {
            throw new IllegalArgumentException("\"streams\" must be the name of a stream, or a prefix and *");
        }
        if (!json.containsKey("next")) {
            throw new IllegalArgumentException("\"next\" is missing");
        }
        String owner = owner(json);
        long retried = number(json, "retried", offset);
        long retryUntil = number(json, "retryUntil", offset);
        return new StoredPosition(
                streams,
                number(json, "next", offset),
                generation,
                owner,
                owner.isEmpty() ? 0 : number(json, "leaseMs", ConsumerOptions.MAX_LEASE.toMillis()),
                owner.isEmpty() ? 0 : number(json, "serial", Long.MAX_VALUE),
                (int) number(json, "attempts", Integer.MAX_VALUE),
                new Setbacks(
                        number(json, "failed", offset),
                        retried,
                        retryUntil > retried ? retryUntil : 0,
                        number(json, "lostBelow", offset)),
                owner.isEmpty()
                        ? Remarks.NONE
                        : new Remarks(json.getString("waiting", ""), json.getInt("takeOvers", 0)));
    }

    private static Optional<JsonObject> object(String message) {
        return ClientJson.structure(message)
                .filter(JsonObject.class::isInstance)
                .map(JsonObject.class::cast);
    }

    private static String owner(JsonObject json) {
        JsonValue owner = json.getOrDefault("owner", JsonValue.NULL);
        if (owner instanceof JsonString text
                && PRINTABLE.matcher(text.getString()).matches()) {
            return text.getString();
        }
        if (JsonValue.NULL.equals(owner)) {
            return "";
        }
        throw new IllegalArgumentException("\"owner\" must have at most 300 ASCII characters, without spaces");
    }

    /** @return 0 if the member is missing */
    private static long number(JsonObject json, String name, long most) {
        if (!json.containsKey(name)) {
            return 0;
        }
        String digits = json.get(name).toString();
        if (!digits.matches("[0-9]{1,18}") || Long.parseLong(digits) > most) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" must be a whole number from 0" + (most == Long.MAX_VALUE ? "" : " to " + most));
        }
        return Long.parseLong(digits);
    }

    String toJson() {
        JsonObjectBuilder json = isDeleted()
                ? ClientJson.newObject().add("deleted", true)
                : ClientJson.newObject().add("streams", streams).add("next", next);
        json.add("generation", generation);
        if (!owner.isEmpty()) {
            json.add("owner", owner).add("leaseMs", leaseMs).add("serial", serial);
            addUnlessZero(json, "takeOvers", remarks.takeOvers());
            if (!remarks.waiting().isEmpty()) {
                json.add("waiting", remarks.waiting());
            }
        }
        addUnlessZero(json, "attempts", attempts);
        addUnlessZero(json, "failed", setbacks.failed());
        addUnlessZero(json, "retried", setbacks.retried());
        addUnlessZero(json, "retryUntil", setbacks.retryUntil());
        addUnlessZero(json, "lostBelow", setbacks.lostBelow());
        return json.build().toString();
    }

    private static void addUnlessZero(JsonObjectBuilder json, String name, long value) {
        if (value != 0) {
            json.add(name, value);
        }
    }
}
