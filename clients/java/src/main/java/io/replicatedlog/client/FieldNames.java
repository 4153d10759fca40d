package io.replicatedlog.client;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the names under which a mapper reads the fields of one class. Thread-safe.
 *
 * <p>A mapper is only a function, so its naming strategy and aliases cannot be looked up. Instead, each stored name is probed once:
 * the mapper knows a name if a marker under it has another outcome than under a name that no class has.
 */
final class FieldNames {
    private static final int MAX_NAMES = 1000;
    private static final int MAX_NAME_CHARACTERS = 200;
    private static final int MAX_CAUSES = 20;
    private static final int COMPARED_FRAMES = 3;
    private static final List<String> RENAMING = List.of("JsonProperty", "JsonbProperty");
    private static final List<String> CONVERTING =
            List.of("JsonDeserialize", "JsonbTypeAdapter", "JsonbTypeDeserializer");
    private static final String MARKER = "replicated-log-probe?";

    private final Class<?> type;
    private final EventMapper.Reading mapper;
    private final List<Field> fields;

    /** The names that annotations give to fields. */
    private final Map<Field, String> renamed = new HashMap<>();

    /** The fields that have a deserializer of the application. */
    private final List<Field> converted;

    private final Map<String, Optional<Match>> matches = new ConcurrentHashMap<>();
    private final Map<String, Boolean> known = new ConcurrentHashMap<>();
    private final Map<String, Boolean> declared = new ConcurrentHashMap<>();

    /** A Java field, and the name that the mapper reads it from. */
    record Match(Field field, String name) {}

    FieldNames(Class<?> type, EventMapper.Reading mapper) {
        this.type = type;
        this.mapper = mapper;
        this.fields = fieldsOf(type).distinct().toList();
        fields.forEach(field -> annotatedName(field).ifPresent(name -> renamed.put(field, name)));
        this.converted = fields.stream()
                .filter(field -> Stream.of(field.getAnnotations())
                        .anyMatch(mark ->
                                CONVERTING.contains(mark.annotationType().getSimpleName())))
                .toList();
    }

    private static Optional<String> annotatedName(Field field) {
        for (Annotation mark : field.getAnnotations()) {
            if (RENAMING.contains(mark.annotationType().getSimpleName())) {
                try {
                    return Optional.of(String.valueOf(
                                    mark.annotationType().getMethod("value").invoke(mark)))
                            .filter(name -> !name.isEmpty());
                } catch (ReflectiveOperationException e) {
                    return Optional.empty(); // an annotation of another library
                }
            }
        }
        return Optional.empty();
    }

    private static Stream<Field> fieldsOf(Class<?> type) {
        Stream<Field> own = Stream.<Class<?>>iterate(
                        type, level -> level != null && !level.getName().startsWith("java."), Class::getSuperclass)
                .flatMap(FieldNames::declaredIn)
                .filter(field -> !Modifier.isStatic(field.getModifiers()));
        return type.isSealed()
                ? Stream.concat(own, Stream.of(type.getPermittedSubclasses()).flatMap(FieldNames::fieldsOf))
                : own;
    }

    private static Stream<Field> declaredIn(Class<?> type) {
        try {
            return Stream.of(type.getDeclaredFields());
        } catch (LinkageError e) { // a field's class is absent, which a custom deserializer need not mind
            return Stream.empty();
        }
    }

    /** Returns the field that a name of a stored object stands for, whatever its case and separators. */
    Optional<Match> match(String name, JsonObject stored) {
        Optional<Match> match = matches.get(name);
        if (match == null) {
            match = fieldFor(name).map(field -> new Match(field, spellingOf(field, name, stored)));
            if (matches.size() < MAX_NAMES && name.length() <= MAX_NAME_CHARACTERS) {
                matches.put(name, match);
            }
        }
        return match;
    }

    /** Returns whether the class takes exactly this name, which must be one of a few constants. */
    boolean declares(String name, JsonObject stored) {
        return declared.computeIfAbsent(
                name,
                any -> match(name, stored)
                                .filter(match -> match.name().equals(name)
                                        && match.field().getName().equals(name))
                                .isPresent()
                        || isKnown(name, stored));
    }

    /** Returns the field that the mapper reads from a name, unless the application converts that field itself. */
    Optional<Field> plainField(String name, JsonObject stored) {
        return renamed.entrySet().stream()
                .filter(field -> field.getValue().equals(name))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> match(name, stored).map(Match::field))
                .filter(field -> !converted.contains(field));
    }

    /** Returns a primitive field that the mapper reads, and for which a stored object has no value. */
    Optional<String> missingPrimitive(JsonObject stored) {
        return fields.stream()
                .filter(field -> field.getType().isPrimitive()
                        && field.getDeclaringClass().isAssignableFrom(type)
                        && isMissing(field, stored))
                .map(Field::getName)
                .findFirst();
    }

    private boolean isMissing(Field field, JsonObject stored) {
        String spelling = match(field.getName(), stored).map(Match::name).orElse(field.getName());
        String name = renamed.getOrDefault(field, spelling);
        return !hasValue(stored, name)
                && (reads(name, stored) || reads(spelling, stored))
                && stored.keySet().stream()
                        .noneMatch(
                                other -> hasValue(stored, other) && mayStandFor(other, field) && reads(other, stored));
    }

    private static boolean hasValue(JsonObject stored, String name) {
        return stored.containsKey(name) && !stored.isNull(name);
    }

    /** A name that belongs to no field may be an alias of any. */
    private boolean mayStandFor(String name, Field field) {
        return fieldFor(name)
                .map(field::equals)
                .orElseGet(() -> !EventClasses.TYPE.equals(name) && !renamed.containsValue(name));
    }

    private boolean reads(String name, JsonObject stored) {
        Boolean isRead = known.get(name);
        if (isRead == null) {
            isRead = isKnown(name, stored);
            if (known.size() < MAX_NAMES && name.length() <= MAX_NAME_CHARACTERS) {
                known.put(name, isRead);
            }
        }
        return isRead;
    }

    private Optional<Field> fieldFor(String name) {
        String letters = lettersOf(name);
        List<Field> similar = fields.stream()
                .filter(field -> lettersOf(field.getName()).equals(letters))
                .toList();
        boolean isUnique = similar.stream().map(Field::getName).distinct().count() == 1;
        return similar.stream()
                .filter(field -> isUnique || field.getName().equals(name))
                .findFirst();
    }

    private static String lettersOf(String name) {
        return name.replace("_", "")
                .replace("-", "")
                .replace(".", "")
                .replace(" ", "")
                .toLowerCase(Locale.ROOT);
    }

    private String spellingOf(Field field, String name, JsonObject stored) {
        String own = field.getName();
        // Jackson treats a run of capitals as one word, and JSON Binding as one word each.
        Stream<String> spellings = Stream.of(
                        "(?<=[^\\p{Lu}_])(?=\\p{Lu})",
                        "(?<=.)(?=\\p{Lu})",
                        "(?<=\\P{Lu})(?=\\p{Lu})|(?<=.)(?=\\p{Lu}\\p{Ll})")
                .flatMap(boundary ->
                        Stream.of("", "_", "-", ".", " ").map(separator -> own.replaceAll(boundary, separator)))
                .flatMap(words -> Stream.of(
                        words.toLowerCase(Locale.ROOT),
                        words.toUpperCase(Locale.ROOT),
                        Character.toUpperCase(words.charAt(0)) + words.substring(1)));
        return Stream.concat(Stream.of(name, own), spellings)
                .distinct()
                .filter(spelling -> fieldFor(spelling).equals(Optional.of(field)) && isKnown(spelling, stored))
                .findFirst()
                .orElse(name);
    }

    private boolean isKnown(String name, JsonObject stored) {
        var array =
                ClientJson.newArray().add(MARKER).add(ClientJson.newObject()).build();
        // A polymorphic class needs the stored field that selects it, but a strict mapper may reject that field.
        return Stream.of(JsonValue.EMPTY_JSON_OBJECT, stored)
                .anyMatch(context -> Stream.of(array.get(0), array)
                        .anyMatch(marker -> !outcome(name, marker, context).equals(outcome(MARKER, marker, context))));
    }

    /** Returns whether the marker arrived in the object, or else where the mapper failed. */
    private Object outcome(String name, JsonValue marker, JsonObject stored) {
        JsonObjectBuilder probe = ClientJson.newObject().add(name, marker);
        stored.forEach((other, value) -> {
            boolean maySelectClass = value instanceof JsonString
                    && (EventClasses.TYPE.equals(other) || fieldFor(other).isEmpty());
            if (maySelectClass && !other.equals(name) && !EventReader.OUTBOX_FIELDS.contains(other)) {
                probe.add(other, value);
            }
        });
        try {
            Object read = mapper.fromJson(probe.build().toString(), type);
            Field field = fieldFor(name)
                    .filter(one -> one.getDeclaringClass().isInstance(read) && one.trySetAccessible())
                    .orElse(null);
            return field != null && String.valueOf(field.get(read)).contains(MARKER);
        } catch (IOException | IllegalAccessException | RuntimeException | AssertionError e) {
            Throwable cause = Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
                    .limit(MAX_CAUSES)
                    .reduce(e, (outer, inner) -> inner);
            // Frames of reflection change as the JVM warms up, and so do those of a NullPointerException.
            return List.of(
                    cause.getClass(),
                    Stream.of(cause.getStackTrace())
                            .limit(cause instanceof NullPointerException ? 0 : COMPARED_FRAMES)
                            .takeWhile(frame -> !frame.getClassName().startsWith("jdk.internal."))
                            .toList());
        }
    }
}
