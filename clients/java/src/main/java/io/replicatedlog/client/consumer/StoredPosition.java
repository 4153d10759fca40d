package io.replicatedlog.client.consumer;

import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import jakarta.json.JsonArray;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An entry of the stream {@code consumer:NAME}, in the format of {@code docs/internals/positions.md}. {@code clients/positions.txt} has
 * valid and invalid ones.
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

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    private static final String ATTEMPTS = "attempts";
    private static final String RETRIED = "retried";

    /**
     * The entries that the consumer passes without handling them.
     *
     * @param failed the number of records in {@code failed:NAME} that the plan has not closed
     * @param lostBelow entries below this offset may stay unhandled, as after a trim; 0 for no loss
     * @param aside the unread entries that an operator has set aside; never changed
     */
    record Setbacks(long failed, RetryPlan plan, long lostBelow, NavigableSet<Long> aside) {
        static final Setbacks NONE = dismissedBelow(0);

        static Setbacks dismissedBelow(long offset) {
            return new Setbacks(0, RetryPlan.doneBelow(offset), 0, Collections.emptyNavigableSet());
        }
    }

    /**
     * An entry that the owner is failing on. Its error may quote the message, so no position has that.
     *
     * @param record its record in {@code failed:NAME} during a retry; otherwise 0
     */
    record Failing(long offset, long attempts, long record) {}

    /**
     * What an owner tells operators and its successor. Other writers may drop these members, and a wrong one is ignored.
     *
     * @param waiting why the handler is unavailable; empty if it is not
     * @param takeOvers the parallel owners that have followed a silent one since the position last moved
     * @param inARow the entries that were set aside since the last handled one, if the consumer has a limit for those
     */
    record Remarks(String waiting, List<Failing> failing, int takeOvers, int inARow) {
        static final Remarks NONE = new Remarks("", List.of(), 0, 0);

        static final int MAX_FAILING = 10;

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

    /** A position that no instance has stored. */
    static StoredPosition initial(String streams, long next, long generation, String owner, Setbacks setbacks) {
        return new StoredPosition(streams, next, generation, owner, 0, 0, 0, setbacks, Remarks.NONE);
    }

    boolean isDeleted() {
        return streams.isEmpty();
    }

    RetryPlan plan() {
        return setbacks.plan();
    }

    /** @throws IllegalArgumentException if the entry is not a position, or points beyond itself, as it may in a copy of a log */
    static StoredPosition require(long offset, String message) {
        JsonObject json = ClientJson.structure(message)
                .filter(JsonObject.class::isInstance)
                .map(JsonObject.class::cast)
                .orElseThrow(() -> new IllegalArgumentException("not a JSON object"));
        if (json.containsKey("hold")) {
            throw new IllegalArgumentException("a command is changing it; if that command has failed, repeat it");
        }
        long generation = number(json, "generation", Long.MAX_VALUE);
        if (JsonValue.TRUE.equals(json.get("deleted"))) {
            return initial("", 0, generation, "", Setbacks.dismissedBelow(number(json, RETRIED, offset)));
        }
        String streams = json.getString("streams", "");
        if (!NameOrPrefix.of(streams).isValid()) {
            throw new IllegalArgumentException("\"streams\" must be the name of a stream, or a prefix and *");
        }
        if (!json.containsKey("next")) {
            throw new IllegalArgumentException("\"next\" is missing");
        }
        String owner = owner(json);
        return new StoredPosition(
                streams,
                number(json, "next", offset),
                generation,
                owner,
                owner.isEmpty() ? 0 : number(json, "leaseMs", ConsumerOptions.MAX_LEASE.toMillis()),
                owner.isEmpty() ? 0 : number(json, "serial", Long.MAX_VALUE),
                (int) number(json, ATTEMPTS, Integer.MAX_VALUE),
                setbacks(json, offset),
                new Remarks(
                        owner.isEmpty() ? "" : json.getString("waiting", ""),
                        failing(json),
                        owner.isEmpty() ? 0 : json.getInt("takeOvers", 0),
                        Math.max(0, json.getInt("inARow", 0))));
    }

    private static Setbacks setbacks(JsonObject json, long offset) {
        return new Setbacks(
                number(json, "failed", offset),
                new RetryPlan(
                        number(json, RETRIED, offset),
                        offsets(json, "closed", offset),
                        number(json, "retryUntil", offset),
                        offsets(json, "retryOnly", offset)),
                number(json, "lostBelow", offset),
                offsets(json, "aside", offset).tailSet(number(json, "next", offset), true));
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
        long number = json.containsKey(name) ? number(json.get(name)) : 0;
        if (number < 0 || number > most) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" must be a whole number from 0" + (most == Long.MAX_VALUE ? "" : " to " + most));
        }
        return number;
    }

    /** @return -1 unless the value is a whole number from 0 */
    private static long number(JsonValue value) {
        String digits = String.valueOf(value);
        return DIGITS.matcher(digits).matches() ? Long.parseLong(digits) : -1;
    }

    /** Anything else in a list is ignored, which at worst repeats an entry. */
    private static NavigableSet<Long> offsets(JsonObject json, String name, long below) {
        NavigableSet<Long> found = new TreeSet<>();
        values(json, name)
                .map(StoredPosition::number)
                .filter(one -> one >= 0 && one < below)
                .forEach(found::add);
        return found;
    }

    private static List<Failing> failing(JsonObject json) {
        return values(json, "failing")
                .filter(JsonObject.class::isInstance)
                .map(JsonValue::asJsonObject)
                .map(one -> new Failing(
                        number(one.get("offset")), number(one.get(ATTEMPTS)), Math.max(0, number(one.get("record")))))
                .toList();
    }

    private static Stream<JsonValue> values(JsonObject json, String name) {
        return json.get(name) instanceof JsonArray values ? values.stream() : Stream.empty();
    }

    /** @param hasErasures whether the writer receives erasures, which the server then counts as unread */
    String toJson(boolean hasErasures) {
        JsonObjectBuilder json =
                ClientJson.newObject().add("streams", streams).add("next", next).add("generation", generation);
        if (!owner.isEmpty()) {
            json.add("owner", owner)
                    .add("leaseMs", leaseMs)
                    .add("serial", serial)
                    .add("aware", owner);
            addUnlessZero(json, "takeOvers", remarks.takeOvers());
            if (!remarks.waiting().isEmpty()) {
                json.add("waiting", remarks.waiting());
            }
        }
        if (hasErasures) {
            json.add("erasures", true);
        }
        addUnlessZero(json, ATTEMPTS, attempts);
        addUnlessZero(json, "inARow", remarks.inARow());
        addUnlessZero(json, "failed", setbacks.failed());
        addUnlessZero(json, RETRIED, plan().retried());
        addUnlessZero(json, "retryUntil", plan().retryUntil());
        addUnlessZero(json, "lostBelow", setbacks.lostBelow());
        addUnlessEmpty(json, "aside", setbacks.aside());
        addUnlessEmpty(json, "closed", plan().closed());
        addUnlessEmpty(json, "retryOnly", plan().retryOnly());
        if (!remarks.failing().isEmpty()) {
            json.add("failing", failingJson());
        }
        return json.build().toString();
    }

    private JsonArrayBuilder failingJson() {
        JsonArrayBuilder all = ClientJson.newArray();
        for (Failing one : remarks.failing()) {
            JsonObjectBuilder json =
                    ClientJson.newObject().add("offset", one.offset()).add(ATTEMPTS, one.attempts());
            addUnlessZero(json, "record", one.record());
            all.add(json);
        }
        return all;
    }

    private static void addUnlessZero(JsonObjectBuilder json, String name, long value) {
        if (value != 0) {
            json.add(name, value);
        }
    }

    private static void addUnlessEmpty(JsonObjectBuilder json, String name, Collection<Long> offsets) {
        if (!offsets.isEmpty()) {
            json.add(name, ClientJson.numbers(offsets));
        }
    }
}
