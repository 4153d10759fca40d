package io.replicatedlog.client;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonArray;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.math.BigInteger;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Rejects a message that lacks a primitive field, which a mapper would read as 0 or {@code false}, or has a number that its field
 * cannot hold. Thread-safe.
 *
 * <p>The mappers' own switches are not enough. JSON Binding has none for numbers, and can only require all fields of a record, although it
 * does not write those that are {@code null}. Jackson's switch misses the absent fields of classes with setters.
 */
final class StrictReading implements EventMapper.Reading {
    /** The bits of each type of whole numbers, without the sign. */
    private static final Map<Class<?>, Integer> BITS = Map.of(
            long.class,
            63,
            Long.class,
            63,
            int.class,
            31,
            Integer.class,
            31,
            short.class,
            15,
            Short.class,
            15,
            byte.class,
            7,
            Byte.class,
            7);

    private final EventMapper.Reading strict;
    private final boolean checksNumbers;
    private final EventMapper.Reading lenient;
    private final Map<Class<?>, FieldNames> names = new ConcurrentHashMap<>();

    /** Its message quotes no value, unlike that of a mapper. */
    static final class Mismatch extends IOException {
        private static final long serialVersionUID = 1L;

        private Mismatch(String message) {
            super(message);
        }
    }

    /** For a mapper without switches. */
    StrictReading(EventMapper.Reading mapper) {
        this(mapper, mapper, true);
    }

    /**
     * @param strict the mapper with the switches that it has
     * @param lenient the same mapper, which accepts the incomplete probes of {@link FieldNames}
     */
    StrictReading(EventMapper.Reading strict, EventMapper.Reading lenient) {
        this(strict, lenient, false);
    }

    private StrictReading(EventMapper.Reading strict, EventMapper.Reading lenient, boolean checksNumbers) {
        this.checksNumbers = checksNumbers;
        this.strict = strict;
        this.lenient = lenient;
    }

    EventMapper.Reading lenient() {
        return lenient;
    }

    @Override
    public Object fromJson(String json, Class<?> type) throws IOException {
        try {
            check(ClientJson.structure(json).map(JsonValue.class::cast).orElse(JsonValue.NULL), type);
            return strict.fromJson(json, type);
        } catch (IOException | RuntimeException e) {
            names.clear(); // probes that were built from an unreadable message prove nothing
            throw e;
        }
    }

    private void check(JsonValue value, Type type) throws IOException {
        Class<?> raw = EventReader.classOf(type);
        if (raw == Optional.class) {
            check(value, EventReader.elementOf(type));
        } else if (value instanceof JsonArray array) {
            checkAll(array, raw.isArray() ? raw.getComponentType() : EventReader.elementOf(type));
        } else if (value instanceof JsonObject object && Map.class.isAssignableFrom(raw)) {
            checkAll(object.values(), EventReader.elementOf(type));
        } else if (value instanceof JsonObject object && raw != Object.class) {
            checkFields(object, type);
        } else if (value instanceof JsonNumber number
                && checksNumbers
                && BITS.containsKey(raw)
                && !fits(number, BITS.get(raw))) {
            throw new Mismatch("The message has a number that is no " + raw.getSimpleName()
                    + ". For fractions or larger numbers, use BigDecimal");
        }
    }

    private static boolean fits(JsonNumber number, int bits) {
        try {
            return BigInteger.valueOf(number.longValueExact()).bitLength() <= bits;
        } catch (ArithmeticException e) {
            return false;
        }
    }

    private void checkAll(Iterable<JsonValue> values, Type type) throws IOException {
        for (JsonValue value : values) {
            check(value, type);
        }
    }

    private void checkFields(JsonObject object, Type type) throws IOException {
        Class<?> raw = EventReader.classOf(type);
        FieldNames fields = names.computeIfAbsent(raw, any -> new FieldNames(raw, lenient));
        Optional<String> missing = fields.missingPrimitive(object);
        if (missing.isPresent()) {
            throw new Mismatch("The message has no value for the field " + missing.get() + " of " + raw.getSimpleName()
                    + ". If it may be absent, give it a boxed type, such as Long");
        }
        for (Map.Entry<String, JsonValue> stored : object.entrySet()) {
            Optional<Field> field = fields.plainField(stored.getKey(), object);
            if (field.isPresent()) {
                check(stored.getValue(), EventReader.resolve(field.get().getGenericType(), type));
            }
        }
    }
}
