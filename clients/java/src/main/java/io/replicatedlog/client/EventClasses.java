package io.replicatedlog.client;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Converts between the messages and the classes of {@link Events}. A message can only choose among these classes. Thread-safe. */
final class EventClasses<E> {
    static final String TYPE = "type";
    private static final int MAX_QUOTED_CHARACTERS = 60;

    private final Class<E> root;
    private final EventMapper mapper;
    private final EventReader reader;
    private final SkippedTypes skipped;
    private final Map<String, Class<?>> classes = new TreeMap<>();

    /** The beginning of the messages of each class, up to the end of the type. */
    private final Map<Class<?>, String> beginnings = new HashMap<>();

    /** True for a single class with a field {@code type}, which then has the events of all types. */
    private final boolean hasOwnType;

    /** @throws IllegalArgumentException if the classes cannot be listed, or two have one type */
    EventClasses(Class<E> root, Supplier<EventMapper> mapper) {
        this.root = root;
        this.hasOwnType = !root.isSealed()
                && !root.isAnnotationPresent(EventType.class)
                && Stream.of(root.getDeclaredFields()).anyMatch(field -> TYPE.equals(field.getName()));
        add(root);
        this.mapper = mapper.get();
        this.reader = new EventReader(this.mapper.reading(), hasOwnType);
        this.skipped = new SkippedTypes(root);
    }

    private void add(Class<?> type) {
        boolean isAbstract = Modifier.isAbstract(type.getModifiers());
        if (isAbstract && !type.isSealed() || type.isEnum() || type.getName().startsWith("java.")) {
            throw new IllegalArgumentException(type.getName()
                    + " cannot be an event: expected a record or a class of your own, or a sealed interface of those");
        }
        if (type.isSealed()) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::add);
        }
        if (!isAbstract) {
            List<String> names = namesOf(type);
            String object =
                    ClientJson.newObject().add(TYPE, names.get(0)).build().toString();
            beginnings.put(type, object.substring(0, object.length() - 1));
            for (String name : names) {
                Class<?> other = classes.put(name, type);
                if (other != null && other != type) {
                    throw new IllegalArgumentException(other.getName() + " and " + type.getName()
                            + " both have the type " + name + "; name one with @EventType");
                }
            }
        }
    }

    private static List<String> namesOf(Class<?> type) {
        EventType named = type.getAnnotation(EventType.class);
        String simple = type.getSimpleName();
        return named == null
                ? List.of(Character.toLowerCase(simple.charAt(0)) + simple.substring(1))
                : Stream.concat(Stream.of(named.value()), Stream.of(named.formerly()))
                        .toList();
    }

    /** @throws IllegalArgumentException if the event could not be read again */
    String toMessage(E event) {
        Class<?> type = event.getClass();
        String beginning = beginnings.get(type);
        if (beginning == null) {
            throw new IllegalArgumentException(
                    type.getName() + " is not among the sealed classes of " + root.getName());
        }
        String json = write(event);
        JsonValue own = json.contains("\"type\"") ? ClientJson.object(json).get(TYPE) : null;
        if (hasOwnType || own instanceof JsonString name && classes.get(name.getString()) == type) {
            return json;
        }
        if (own != null) {
            throw new IllegalArgumentException("The member \"type\" of " + type.getName()
                    + " is not its event's type. Rename that member, or add @EventType");
        }
        String members = json.substring(1).stripLeading();
        return beginning + (members.startsWith("}") ? "" : ",") + members;
    }

    private String write(E event) {
        String json;
        try {
            json = mapper.writing().toJson(event).strip();
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(
                    "The mapper cannot write " + event.getClass().getName() + hint(event.getClass()), e);
        }
        if (!json.startsWith("{")) {
            throw new IllegalArgumentException(
                    "The mapper does not write " + event.getClass().getName() + " as a JSON object");
        }
        return json;
    }

    private static String hint(Class<?> type) {
        return Modifier.isPublic(type.getModifiers()) ? "" : " (JSON Binding needs a public class)";
    }

    /**
     * @param isIgnored tests a type that no class has
     * @param place names the entry, for an exception
     * @return empty for an ignored type
     */
    Optional<E> toEvent(String message, Predicate<String> isIgnored, Supplier<String> place) {
        if (!(ClientJson.structure(message).orElse(null) instanceof JsonObject json
                && (hasOwnType || json.get(TYPE) instanceof JsonString))) {
            throw new UnreadableEventException(place.get() + " is no JSON object with a \"type\"", null);
        }
        String name = json.getString(TYPE, "");
        Class<?> type = hasOwnType ? root : classes.get(name);
        if (type == null && isIgnored.test(name)) {
            return Optional.empty();
        }
        if (type == null) {
            throw new UnreadableEventException(
                    place.get() + " has the type \"" + name.substring(0, Math.min(name.length(), MAX_QUOTED_CHARACTERS))
                            + "\", and " + root.getSimpleName() + " has only " + classes.keySet()
                            + ". Use a sealed interface with a class for that type. To skip it, call ignoring,"
                            + " or give a listener the setting ignore",
                    null);
        }
        try {
            return Optional.of(root.cast(type.cast(reader.read(message, json, type))));
        } catch (StrictReading.Mismatch e) {
            throw new UnreadableEventException(
                    place.get() + " is no " + type.getSimpleName() + ". " + e.getMessage(), e);
        } catch (IOException | RuntimeException e) {
            throw new UnreadableEventException(place.get() + " is no " + type.getSimpleName() + hint(type), e);
        }
    }

    void reportSkipped(String type) {
        skipped.report(type);
    }

    Class<E> root() {
        return root;
    }

    String jsonName(E event, String field) {
        return reader.namesOf(event.getClass())
                .match(field, ClientJson.object(toMessage(event)))
                .map(FieldNames.Match::name)
                .orElse(field);
    }
}
