package io.replicatedlog.client;

import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonArray;
import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonValue;
import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** Reads an event that may come from another mapper. A message that suits this mapper is passed on unchanged, once. Thread-safe. */
final class EventReader {
    /** The typed outbox adds these to events. */
    static final List<String> OUTBOX_FIELDS = List.of("eventId", "eventTime", "traceparent", "formerEventIds");

    private final EventMapper.Reading mapper;
    private final boolean hasOwnType;
    private final Map<Class<?>, FieldNames> names = new ConcurrentHashMap<>();

    private interface Conversion extends BiFunction<JsonValue, Class<?>, JsonValue> {}

    EventReader(EventMapper.Reading mapper, boolean hasOwnType) {
        this.mapper = mapper;
        this.hasOwnType = hasOwnType;
    }

    Object read(String message, JsonObject json, Class<?> type) throws IOException {
        try {
            return readAdapted(message, json, type);
        } catch (IOException | RuntimeException e) {
            names.clear(); // probes that were built from an unreadable message prove nothing
            throw e;
        }
    }

    /** Values are converted only after a failure, because the application may have its own format for them. */
    private Object readAdapted(String message, JsonObject json, Class<?> type) throws IOException {
        JsonObject renamed = adaptFields(json, type, (value, any) -> value);
        try {
            return readDroppingAddedFields(renamed == json ? message : renamed.toString(), renamed, type);
        } catch (IOException | RuntimeException e) {
            JsonObject portable = adaptFields(renamed, type, PortableValues::of);
            if (portable == renamed) {
                throw e;
            }
            return readDroppingAddedFields(portable.toString(), portable, type);
        }
    }

    /** A strict mapper rejects fields that the class lacks. */
    private Object readDroppingAddedFields(String message, JsonObject json, Class<?> type) throws IOException {
        try {
            return mapper.fromJson(message, type);
        } catch (IOException | RuntimeException e) {
            JsonObjectBuilder builder = copy(json);
            OUTBOX_FIELDS.stream()
                    .filter(name -> json.containsKey(name) && !namesOf(type).declares(name, json))
                    .forEach(builder::remove);
            JsonObject rest = builder.build();
            if (rest.size() < json.size()) {
                return readDroppingAddedFields(rest.toString(), rest, type);
            }
            if (hasOwnType) {
                throw e;
            }
            try {
                return mapper.fromJson(
                        copy(json).remove(EventClasses.TYPE).build().toString(), type);
            } catch (IOException | RuntimeException withoutType) {
                if (String.valueOf(withoutType.getMessage())
                        .contains("'type'")) { // Jackson misses it, so the first failure is the true one
                    throw e;
                }
                throw withoutType;
            }
        }
    }

    /** Returns the same instance if nothing changes. */
    private JsonValue adapt(JsonValue value, Type type, Conversion conversion) {
        Class<?> raw = classOf(type);
        if (raw == Optional.class) {
            return adapt(value, elementOf(type), conversion);
        }
        if (value instanceof JsonArray array) {
            return adaptElements(array, raw.isArray() ? raw.getComponentType() : elementOf(type), conversion);
        }
        return value instanceof JsonObject object && raw != Object.class
                ? adaptFields(object, type, conversion)
                : conversion.apply(value, raw);
    }

    private JsonArray adaptElements(JsonArray array, Type element, Conversion conversion) {
        List<JsonValue> values = new ArrayList<>(array.size());
        boolean isChanged = false;
        for (JsonValue stored : array) {
            JsonValue value = adapt(stored, element, conversion);
            isChanged |= value != stored;
            values.add(value);
        }
        if (!isChanged) {
            return array;
        }
        JsonArrayBuilder changed = ClientJson.newArray();
        values.forEach(changed::add);
        return changed.build();
    }

    private JsonObject adaptFields(JsonObject object, Type type, Conversion conversion) {
        Class<?> raw = classOf(type);
        boolean isMap = Map.class.isAssignableFrom(raw);
        JsonObjectBuilder changed = null;
        for (Map.Entry<String, JsonValue> stored : object.entrySet()) {
            String name = stored.getKey();
            Optional<FieldNames.Match> match =
                    isMap ? Optional.empty() : namesOf(raw).match(name, object);
            Type declared = isMap
                    ? elementOf(type)
                    : match.map(one -> resolve(one.field().getGenericType(), type))
                            .orElse(Object.class);
            JsonValue value = adapt(stored.getValue(), declared, conversion);
            String wanted = match.filter(one -> mayRename(name, one, object))
                    .map(FieldNames.Match::name)
                    .orElse(name);
            if (value != stored.getValue() || !wanted.equals(name)) {
                changed = changed == null ? copy(object) : changed;
                (wanted.equals(name) ? changed : changed.remove(name)).add(wanted, value);
            }
        }
        return changed == null ? object : changed.build();
    }

    /** A field of the outbox must not end up in a field of the application that merely has a similar name. */
    private static boolean mayRename(String name, FieldNames.Match match, JsonObject object) {
        return !object.containsKey(match.name())
                && (!OUTBOX_FIELDS.contains(name) || match.field().getName().equals(name));
    }

    FieldNames namesOf(Class<?> type) {
        return names.computeIfAbsent(
                type, any -> new FieldNames(type, mapper instanceof StrictReading strict ? strict.lenient() : mapper));
    }

    static Class<?> classOf(Type type) {
        if (type instanceof Class<?> plain) {
            return plain;
        }
        if (type instanceof WildcardType wildcard) {
            return classOf(wildcard.getUpperBounds()[0]);
        }
        return type instanceof ParameterizedType generic ? classOf(generic.getRawType()) : Object.class;
    }

    static Type elementOf(Type container) {
        Type[] arguments =
                container instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
        return arguments.length == 0 ? Object.class : arguments[arguments.length - 1];
    }

    static Type resolve(Type field, Type owner) {
        if (owner instanceof ParameterizedType generic) {
            int index = List.of(classOf(owner).getTypeParameters()).indexOf(field);
            return index < 0 ? field : generic.getActualTypeArguments()[index];
        }
        return field;
    }

    private static JsonObjectBuilder copy(JsonObject object) {
        JsonObjectBuilder copy = ClientJson.newObject();
        object.forEach(copy::add);
        return copy;
    }
}
