package io.replicatedlog.rulebook;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.rulebook.RuleChange.Logged;
import jakarta.json.JsonArray;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import jakarta.json.spi.JsonProvider;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * The message of an entry of the kind {@code RULES}. A waiting change is known by the offset of its entry.
 *
 * <pre>
 * {"add":["hold acme:*"],"reason":"case 4711","cancel":[17]}
 * {"remove":["hold acme:*"],"waits":true}
 * {"apply":[52]}
 * {"cancel":[52],"reason":"a mistake"}
 * {"copy":[{"offset":3,"timestamp":1798830415777,"by":"ada","add":["keep 7y"],"setting":true}]}
 * {"switch":"2.1.0 https://b1:8443#…","logId":"…"}
 * </pre>
 */
public sealed interface RulesEntry {

    /** @param cancelled the waiting changes that this one supersedes */
    record Change(RuleChange change, List<Long> cancelled) implements RulesEntry {}

    record Cancel(List<Long> cancelled, String reason) implements RulesEntry {}

    /** Ends the wait of changes. */
    record Apply(List<Long> applied) implements RulesEntry {}

    /** All rules and waiting changes, so that the earlier entries may be trimmed. */
    record Copy(List<Logged> changes) implements RulesEntry {}

    /**
     * Hands the log over to another site. It is the last entry of the old one.
     *
     * @param members the text of the new site's list
     * @param logId the entry means nothing in a log that was restored from this one
     */
    record Switch(String members, UUID logId) implements RulesEntry {

        /** Reads the message of an entry of the kind {@code RULES}; empty for another change, which may be large and is not parsed. */
        public static Optional<Switch> of(String message) {
            return message.startsWith("{\"" + Codec.SWITCH) ? Optional.of((Switch) parse(message)) : Optional.empty();
        }

        /** The entry just below an offset, if it is a switch of this log. Reads the disk only if that is a listed entry. */
        public static Optional<Switch> before(long end, Log log, UUID logId) {
            return LongStream.of(log.erasures(Math.max(0, end - 1), end))
                    .mapToObj(offset -> log.entryAt(offset, Entry.Kind.RULES))
                    .flatMap(Optional::stream)
                    .flatMap(entry -> of(entry.message()).stream())
                    .filter(found -> found.logId().equals(logId))
                    .findFirst();
        }
    }

    /** @throws RuntimeException for a message that this release has not written */
    static RulesEntry parse(String message) {
        try (JsonReader reader = Codec.JSON.createReader(new StringReader(message))) {
            return Codec.read(reader.readObject());
        }
    }

    default String message() {
        return Codec.write(this).build().toString();
    }

    /** Hides the JSON from the interface. */
    final class Codec {

        private static final JsonProvider JSON = JsonProvider.provider();

        private static final String ADD = "add";
        private static final String REMOVE = "remove";
        private static final String CANCEL = "cancel";
        private static final String REASON = "reason";
        private static final String SWITCH = "switch";

        private Codec() {}

        private static RulesEntry read(JsonObject json) {
            if (json.get("copy") instanceof JsonArray changes) {
                return new Copy(changes.getValuesAs((JsonObject one) -> new Logged(
                        one.getJsonNumber("offset").longValue(),
                        one.getJsonNumber("timestamp").longValue(),
                        one.getString("by", ""),
                        change(one))));
            }
            if (json.containsKey(SWITCH)) {
                return new Switch(json.getString(SWITCH), UUID.fromString(json.getString("logId")));
            }
            if (json.containsKey(ADD) || json.containsKey(REMOVE)) {
                return new Change(change(json), offsets(json.getOrDefault(CANCEL, JsonValue.EMPTY_JSON_ARRAY)));
            }
            return json.containsKey(CANCEL)
                    ? new Cancel(offsets(json.get(CANCEL)), json.getString(REASON, ""))
                    : new Apply(offsets(json.get("apply")));
        }

        private static RuleChange change(JsonObject json) {
            boolean isRemoval = json.containsKey(REMOVE);
            return new RuleChange(
                    isRemoval,
                    json.getJsonArray(isRemoval ? REMOVE : ADD)
                            .getValuesAs((JsonString rule) -> Rule.parse(rule.getString())),
                    json.getBoolean("waits", false),
                    json.getBoolean("setting", false),
                    json.getString(REASON, ""));
        }

        private static List<Long> offsets(JsonValue array) {
            return array.asJsonArray().getValuesAs(JsonNumber::longValue);
        }

        private static JsonObjectBuilder write(RulesEntry entry) {
            JsonObjectBuilder json = JSON.createObjectBuilder();
            return switch (entry) {
                case Change(RuleChange change, List<Long> cancelled) ->
                    cancelled.isEmpty()
                            ? write(json, change)
                            : write(json, change).add(CANCEL, JSON.createArrayBuilder(cancelled));
                case Cancel(List<Long> cancelled, String reason) ->
                    withText(json.add(CANCEL, JSON.createArrayBuilder(cancelled)), REASON, reason);
                case Apply(List<Long> applied) -> json.add("apply", JSON.createArrayBuilder(applied));
                case Switch(String members, UUID logId) ->
                    json.add(SWITCH, members).add("logId", logId.toString());
                case Copy(List<Logged> changes) -> {
                    JsonArrayBuilder all = JSON.createArrayBuilder();
                    changes.forEach(one -> all.add(write(one)));
                    yield json.add("copy", all);
                }
            };
        }

        private static JsonObjectBuilder write(Logged logged) {
            JsonObjectBuilder json =
                    JSON.createObjectBuilder().add("offset", logged.offset()).add("timestamp", logged.timestamp());
            return write(withText(json, "by", logged.writer()), logged.change());
        }

        private static JsonObjectBuilder write(JsonObjectBuilder json, RuleChange change) {
            json.add(
                    change.isRemoval() ? REMOVE : ADD,
                    JSON.createArrayBuilder(
                            change.rules().stream().map(Rule::toString).toList()));
            if (change.waits()) {
                json.add("waits", true);
            }
            if (change.isSetting()) {
                json.add("setting", true);
            }
            return withText(json, REASON, change.reason());
        }

        private static JsonObjectBuilder withText(JsonObjectBuilder json, String name, String text) {
            return Optional.of(text)
                    .filter(given -> !given.isEmpty())
                    .map(given -> json.add(name, given))
                    .orElse(json);
        }
    }
}
