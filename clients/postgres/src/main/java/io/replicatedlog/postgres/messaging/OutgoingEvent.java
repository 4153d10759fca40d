package io.replicatedlog.postgres.messaging;

import static io.replicatedlog.postgres.messaging.EventFields.ID;

import io.replicatedlog.client.EventType;
import io.replicatedlog.client.Events;
import jakarta.json.Json;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonStructure;
import jakarta.json.JsonValue;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The message of an event, to which the outbox adds its fields. An event has one id. If its class declares {@code eventId} as a
 * {@code String} or {@code UUID}, that field is the id however the mapper spells it, and the message repeats it as {@code eventId}.
 */
final class OutgoingEvent {

    private static final Pattern ID_SPELLINGS = Pattern.compile("(?i)event[-_. ]?id");

    private final Class<?> type;
    private final String message;
    private final JsonObject json;

    /** The mapper's name for the id. */
    private final String idName;

    /** False if the class has an {@code eventId} that cannot hold a UUID. */
    private final boolean takesId;

    /** Looks for a JSON provider once, and only if needed. */
    private static final class Builders {
        static final JsonBuilderFactory FACTORY = Json.createBuilderFactory(Map.of());
    }

    /** @throws IllegalArgumentException if the mapper cannot write the event, or its id was left at 0 */
    <E> OutgoingEvent(Events<E> events, E event) {
        type = event.getClass();
        message = events.toMessage(event);
        json = EventFields.parse(message)
                .orElseThrow(() -> new IllegalArgumentException("The mapper wrote no valid JSON object for "
                        + event.getClass().getName()));
        Optional<Class<?>> declared = typeOfField(ID);
        takesId = declared.filter(id -> id != String.class && id != UUID.class).isEmpty();
        idName = declared.isEmpty() || json.containsKey(ID)
                ? ID
                : json.keySet().stream()
                        .filter(ID_SPELLINGS.asMatchPredicate())
                        .findFirst()
                        .orElseGet(() -> events.jsonName(event, ID));
        if (declared.filter(Class::isPrimitive).isPresent()
                && json.get(idName) instanceof JsonNumber id
                && id.bigDecimalValue().signum() == 0) {
            throw new IllegalArgumentException(
                    "The field eventId of " + type.getName()
                            + " is 0, so an inbox would drop the next such event as a duplicate. Set it, or declare it as a String and leave it null");
        }
    }

    String typeName() {
        return json.getString("type", "");
    }

    List<String> formerTypeNames() {
        EventType named = type.getAnnotation(EventType.class);
        return named == null ? List.of() : List.of(named.formerly());
    }

    /** Returns whether the application has set the id. */
    boolean hasId() {
        JsonValue id = json.getOrDefault(idName, JsonValue.NULL);
        return id instanceof JsonString text ? !text.getString().isBlank() : !JsonValue.NULL.equals(id);
    }

    /** Returns whether an inbox will find an id in the message. */
    boolean isIdentifiable() {
        return takesId || hasId() && ID.equals(idName) && !(json.get(ID) instanceof JsonStructure);
    }

    /**
     * Adds the fields that the event does not have itself, and keeps the rest of its text.
     *
     * @param others whose names and values need no escapes
     */
    String with(UUID id, List<UUID> formerIds, Map<String, String> others) {
        Map<String, String> added = new TreeMap<>();
        // A mapper may leave out a field that is null, and would then read our value into it.
        others.forEach((name, value) -> {
            if (!json.containsKey(name) && typeOfField(name).isEmpty()) {
                added.put(name, quoted(value));
            }
        });
        if (takesId && !hasId()) {
            added.put(ID, quoted(id));
            added.put(idName, quoted(id));
            if (!formerIds.isEmpty()) {
                added.put(
                        EventFields.FORMER_IDS,
                        formerIds.stream().map(OutgoingEvent::quoted).collect(Collectors.joining(",", "[", "]")));
            }
        } else if (takesId && !ID.equals(idName)) {
            added.put(ID, json.get(idName).toString());
        }
        boolean replacesId = added.containsKey(idName) && json.containsKey(idName);
        JsonObject own = replacesId
                ? Builders.FACTORY.createObjectBuilder(json).remove(idName).build()
                : json;
        String text = replacesId ? own.toString() : message;
        return added.entrySet().stream()
                .map(field -> quoted(field.getKey()) + ':' + field.getValue())
                .collect(Collectors.joining(
                        ",",
                        text.substring(0, text.lastIndexOf('}')) + (own.isEmpty() || added.isEmpty() ? "" : ","),
                        "}"));
    }

    private static String quoted(Object text) {
        return "\"" + text + '"';
    }

    private Optional<Class<?>> typeOfField(String name) {
        return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .flatMap(level -> Stream.of(level.getDeclaredFields()))
                .filter(field -> field.getName().equals(name))
                .findFirst()
                .map(Field::getType);
    }
}
