package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import io.replicatedlog.syntax.StreamPattern;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * An entry of a stream {@code consumer:NAME}, in the format of {@code docs/internals/positions.md}. {@code clients/positions.txt} has
 * valid and invalid ones. Immutable.
 *
 * @param json empty if the position has a fault
 */
public record ConsumerPosition(long offset, long timestamp, JsonObject json, Optional<Fault> fault) {

    static final String STREAMS = "streams";
    static final String NEXT = "next";
    static final String GENERATION = "generation";
    static final String ATTEMPTS = "attempts";
    static final String WAITING = "waiting";
    static final String FAILED = "failed";
    static final String RETRIED = "retried";
    static final String RETRY_UNTIL = "retryUntil";
    static final String RETRY_ONLY = "retryOnly";
    static final String LOST_BELOW = "lostBelow";
    static final String ASIDE = "aside";
    static final String CLOSED = "closed";
    static final String FAILING = "failing";
    static final String DELETED = "deleted";

    /** The most failing entries that a position names. */
    public static final int MAX_FAILING = 10;

    private static final String OWNER = "owner";
    private static final String LEASE = "leaseMs";
    private static final String SERIAL = "serial";
    private static final String AWARE = "aware";
    private static final String HOLD = "hold";
    private static final String MIRROR = "mirror";
    private static final String TABLE = "table";

    private static final int MAX_CHARACTERS = 40_000;
    private static final int MAX_TEXT_CHARACTERS = 300;
    private static final long MAX_LEASE_MS = 3_600_000;

    /**
     * The reason why an entry is no position.
     *
     * @param word for the label of a metric
     */
    public record Fault(String word, String sentence) {}

    /**
     * An entry that the owner is failing on.
     *
     * @param record its record in {@code failed:NAME} during a retry; otherwise 0
     */
    record Failure(long offset, long attempts, long record) {}

    static ConsumerPosition erased(long offset) {
        return invalid(offset, new Fault("erased", "it was erased"));
    }

    private static ConsumerPosition invalid(long offset, Fault fault) {
        return new ConsumerPosition(offset, 0, JsonValue.EMPTY_JSON_OBJECT, Optional.of(fault));
    }

    /** A position without members, from which a change begins. */
    static ConsumerPosition empty() {
        return new ConsumerPosition(0, 0, JsonValue.EMPTY_JSON_OBJECT, Optional.empty());
    }

    public static ConsumerPosition of(Entry entry) {
        if (entry.message().length() > MAX_CHARACTERS) {
            return invalid(entry.offset(), new Fault("too-long", "more than " + MAX_CHARACTERS + " characters"));
        }
        Optional<ConsumerPosition> read = ConsumerJson.object(entry.message())
                .map(json -> new ConsumerPosition(entry.offset(), entry.timestamp(), json, Optional.empty()));
        return read.map(position -> position.findFault()
                        .map(fault -> invalid(entry.offset(), fault))
                        .orElse(position))
                .orElseGet(() -> invalid(entry.offset(), new Fault("not-an-object", "not a JSON object")));
    }

    /** The position in a message that has no offset yet; empty if it cannot be usable at any offset. */
    public static Optional<ConsumerPosition> ofNew(byte[] message) {
        return Optional.of(beforeAppend(message)).filter(ConsumerPosition::isUsable);
    }

    /** Reads a message that has no offset yet. The result has a fault only if it would have one at every offset. */
    static ConsumerPosition beforeAppend(byte[] message) {
        return of(new Entry(Long.MAX_VALUE, 0, 0, "", new String(message, StandardCharsets.UTF_8)));
    }

    /** The offset in a hold, which a command of release 0.5.0 may have stored to stop the owner. The newest position is there or behind it. */
    static Optional<Long> heldFrom(Entry entry) {
        return Optional.of(entry.message())
                .filter(message -> message.length() <= MAX_TEXT_CHARACTERS)
                .flatMap(ConsumerJson::object)
                .filter(json -> json.size() == 1 && json.containsKey(HOLD))
                .map(json -> ConsumerJson.number(json.get(HOLD)))
                .filter(from -> from >= 0 && from <= entry.offset());
    }

    private Optional<Fault> findFault() {
        if (json.containsKey(HOLD)) {
            return Optional.of(new Fault(HOLD, "a command is changing it; if that command has failed, repeat it"));
        }
        if (isDeleted()) {
            return wrongNumber(Long.MAX_VALUE, GENERATION).or(() -> wrongNumber(offset, RETRIED));
        }
        if (!pattern().isValid()) {
            return Optional.of(new Fault(STREAMS, "\"streams\" must be the name of a stream, or a prefix and *"));
        }
        if (!json.containsKey(NEXT)) {
            return Optional.of(new Fault(NEXT, "\"next\" is missing"));
        }
        JsonValue owner = json.getOrDefault(OWNER, JsonValue.NULL);
        if (!(owner instanceof JsonString name
                ? name.getString().matches("[!-~]{0,300}")
                : JsonValue.NULL.equals(owner))) {
            return Optional.of(new Fault(OWNER, "\"owner\" must have at most 300 ASCII characters, without spaces"));
        }
        return wrongNumber(offset, NEXT, FAILED, RETRIED, RETRY_UNTIL, LOST_BELOW)
                .or(() -> wrongNumber(Long.MAX_VALUE, GENERATION))
                .or(() -> wrongNumber(Integer.MAX_VALUE, ATTEMPTS))
                .or(() -> owner().isEmpty()
                        ? Optional.empty()
                        : wrongNumber(MAX_LEASE_MS, LEASE).or(() -> wrongNumber(Long.MAX_VALUE, SERIAL)));
    }

    private Optional<Fault> wrongNumber(long most, String... members) {
        return Stream.of(members)
                .filter(member -> number(member) < 0 || number(member) > most)
                .findFirst()
                .map(member -> new Fault(
                        member,
                        '"' + member + "\" must be a whole number from 0"
                                + (most == Long.MAX_VALUE ? "" : " to " + most)));
    }

    /** @return 0 if the member is missing, and -1 unless it is a whole number from 0 */
    long number(String member) {
        return json.containsKey(member) ? ConsumerJson.number(json.get(member)) : 0;
    }

    /** Returns whether an instance can continue here. */
    public boolean isUsable() {
        return fault.isEmpty() && !isDeleted();
    }

    public boolean isDeleted() {
        return JsonValue.TRUE.equals(json.get(DELETED));
    }

    /** Returns whether the consumer receives the erasures of its streams. */
    boolean hasErasures() {
        return JsonValue.TRUE.equals(json.get("erasures"));
    }

    /** Returns whether this is the report of a mirror, whose real position is in its database. */
    public boolean isOfMirror() {
        // A stored position may be that of a consumer that took a report over, and kept the fields that it did not
        // know.
        return JsonValue.TRUE.equals(json.get(MIRROR))
                && !isDeleted()
                && MIRROR.equals(json.getString(OWNER, json.containsKey(TABLE) ? MIRROR : ""));
    }

    /** The tables of two mirrors that have lately reported under this name; empty for no conflict. */
    public Optional<String> rivals(long wallClockMs) {
        return isOfMirror() && number("rivalUntil") > wallClockMs
                ? Optional.of(ConsumerJson.oneLine(
                        json.getString(TABLE, "") + " and " + json.getString("rival", ""), MAX_TEXT_CHARACTERS))
                : Optional.empty();
    }

    public String streams() {
        return json.getString(STREAMS, "");
    }

    StreamPattern pattern() {
        return StreamPattern.of(streams());
    }

    public long next() {
        return number(NEXT);
    }

    public long generation() {
        return number(GENERATION);
    }

    /** Empty for none. */
    public String owner() {
        return isOfMirror() ? MIRROR : json.getString(OWNER, "");
    }

    long leaseMs() {
        return owner().isEmpty() ? 0 : number(LEASE);
    }

    /** Returns whether the owner honours the lists of offsets. One that does not may have kept the mark of its predecessor. */
    boolean isOwnerAware() {
        return isOfMirror() || !owner().isEmpty() && owner().equals(json.getString(AWARE, ""));
    }

    /** The reason why the owner's handler is unavailable; empty if it is not. */
    public String waiting() {
        return owner().isEmpty() ? "" : ConsumerJson.oneLine(json.getString(WAITING, ""), MAX_TEXT_CHARACTERS);
    }

    /** The entries from {@link #next} on that an operator has set aside. */
    NavigableSet<Long> aside() {
        return offsets(ASIDE, next());
    }

    /** The records from {@code retried} on that are retried or dismissed. */
    NavigableSet<Long> closed() {
        return offsets(CLOSED, number(RETRIED));
    }

    /** The records that an operator has chosen for a retry. */
    NavigableSet<Long> retryOnly() {
        NavigableSet<Long> chosen = offsets(RETRY_ONLY, number(RETRIED));
        chosen.removeAll(closed());
        return chosen;
    }

    /** Returns whether an operator has asked for a retry that no instance has finished. */
    public boolean isRetrying() {
        return number(RETRY_UNTIL) > number(RETRIED) || !retryOnly().isEmpty();
    }

    /** Returns whether a retry is to deliver the entry of this record. */
    public boolean isRetrying(long record) {
        return record >= number(RETRIED) && record < number(RETRY_UNTIL)
                ? !closed().contains(record)
                : retryOnly().contains(record);
    }

    /** Anything else in a list is ignored, which at worst repeats an entry. */
    private NavigableSet<Long> offsets(String member, long from) {
        NavigableSet<Long> found = new TreeSet<>();
        values(member)
                .map(ConsumerJson::number)
                .filter(one -> one >= from && one < offset)
                .forEach(found::add);
        return found;
    }

    private Stream<JsonValue> values(String member) {
        return json.get(member) instanceof JsonArray values ? values.stream() : Stream.empty();
    }

    /** The failing entries that the consumer still has to handle, the oldest first. */
    List<Failure> failing() {
        return values(FAILING)
                .limit(MAX_FAILING)
                .filter(JsonObject.class::isInstance)
                .map(JsonValue::asJsonObject)
                .map(one -> new Failure(
                        ConsumerJson.number(one.get("offset")),
                        Math.max(0, ConsumerJson.number(one.get(ATTEMPTS))),
                        Math.max(0, ConsumerJson.number(one.get("record")))))
                .filter(one -> one.offset() >= 0 && one.offset() < offset)
                .filter(one -> one.record() > 0
                        ? isRetrying(one.record())
                        : one.offset() >= next() && !aside().contains(one.offset()))
                .sorted(Comparator.comparingLong(Failure::offset))
                .toList();
    }

    /** A member with 0 is left out, as the instances do. */
    ConsumerPosition with(String member, long number) {
        return number == 0 && !NEXT.equals(member) && !GENERATION.equals(member)
                ? without(member)
                : changed(ConsumerJson.copyOf(json).add(member, number));
    }

    ConsumerPosition with(String member, String text) {
        return changed(ConsumerJson.copyOf(json).add(member, text));
    }

    ConsumerPosition with(String member, Collection<Long> offsets) {
        return offsets.isEmpty()
                ? without(member)
                : changed(ConsumerJson.copyOf(json).add(member, ConsumerJson.arrayOf(offsets)));
    }

    ConsumerPosition without(String... members) {
        JsonObjectBuilder copy = ConsumerJson.copyOf(json);
        Stream.of(members).forEach(copy::remove);
        return changed(copy);
    }

    /** Takes the owner and its lease from another position, which may have none. */
    ConsumerPosition withOwnerOf(ConsumerPosition other) {
        JsonObjectBuilder copy = ConsumerJson.copyOf(json);
        for (String member : List.of(OWNER, LEASE, SERIAL, AWARE)) {
            if (other.json.containsKey(member)) {
                copy.add(member, other.json.get(member));
            } else {
                copy.remove(member);
            }
        }
        return changed(copy);
    }

    ConsumerPosition asDeleted() {
        return changed(ConsumerJson.copyOf(json).add(DELETED, true));
    }

    private ConsumerPosition changed(JsonObjectBuilder members) {
        return new ConsumerPosition(offset, timestamp, members.build(), fault);
    }

    /** The message of a copy by the server. Its serial number says that no instance has written it. */
    String message() {
        return (owner().isEmpty()
                        ? json
                        : ConsumerJson.copyOf(json).add(SERIAL, 0).build())
                .toString();
    }
}
