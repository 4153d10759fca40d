package io.replicatedlog.client;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds a mapper for an application that has given none. It uses reflection, so that the client depends on none of them. Thread-safe. */
final class DefaultMappers extends ClassValue<EventMapper> {
    /** By the class of the events, whose loader knows the application's libraries. */
    static final DefaultMappers FOR_CLASS = new DefaultMappers();

    private static final String JACKSON_3 = "tools.jackson.databind.ObjectMapper";
    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";
    private static final String JSON_BINDING = "jakarta.json.bind.Jsonb";

    private interface Library {
        EventMapper in(ClassLoader loader) throws ReflectiveOperationException;
    }

    /** Makes an {@code ObjectReader} of Jackson. */
    private interface Readers {
        Object of(Class<?> target) throws IOException;
    }

    private DefaultMappers() {}

    @Override
    protected EventMapper computeValue(Class<?> events) {
        IllegalStateException missing = new IllegalStateException(
                "Typed events need Jackson or JSON Binding. Add jackson-databind or yasson, or give the builder a mapper");
        for (Library library :
                List.<Library>of(DefaultMappers::jackson3, DefaultMappers::jackson2, DefaultMappers::jsonBinding)) {
            try {
                return library.in(loaderOf(events));
            } catch (ReflectiveOperationException | LinkageError e) {
                missing.addSuppressed(e);
            }
        }
        throw missing;
    }

    static EventMapper among(Function<Class<?>, Optional<?>> beans, Class<?> events, Predicate<String> isChosen) {
        for (String name : List.of(JACKSON_3, JACKSON_2, JSON_BINDING)) {
            try {
                Class<?> type = Class.forName(name, false, loaderOf(events));
                Optional<?> bean = beans.apply(type);
                if (bean.isPresent()) {
                    return of(type, bean.get(), isChosen);
                }
            } catch (ReflectiveOperationException e) {
                // The application does not have this library.
            }
        }
        return FOR_CLASS.get(events);
    }

    private static ClassLoader loaderOf(Class<?> type) {
        return Objects.requireNonNullElse(type.getClassLoader(), DefaultMappers.class.getClassLoader());
    }

    private static EventMapper jackson3(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> type = Class.forName(JACKSON_3, true, loader);
        return of(type, type.getConstructor().newInstance());
    }

    /** As the other two do by default, it ignores unknown members, and writes times as text. */
    private static EventMapper jackson2(ClassLoader loader) throws ReflectiveOperationException {
        Class<?> type = Class.forName(JACKSON_2, true, loader);
        Object mapper = type.getMethod("findAndRegisterModules")
                .invoke(type.getConstructor().newInstance());
        disable(mapper, "DeserializationFeature", "FAIL_ON_UNKNOWN_PROPERTIES");
        disable(mapper, "SerializationFeature", "WRITE_DATES_AS_TIMESTAMPS");
        return of(type, mapper);
    }

    private static void disable(Object mapper, String kind, String feature) throws ReflectiveOperationException {
        Class<?> type = mapper.getClass();
        Class<?> features = sibling(type, kind);
        type.getMethod("disable", features)
                .invoke(mapper, features.getField(feature).get(null));
    }

    private static EventMapper jsonBinding(ClassLoader loader) throws ReflectiveOperationException {
        Method create =
                Class.forName("jakarta.json.bind.JsonbBuilder", true, loader).getMethod("create");
        return of(create.getReturnType(), create.invoke(null));
    }

    private static EventMapper of(Class<?> type, Object mapper) throws NoSuchMethodException {
        return of(type, mapper, feature -> false);
    }

    private static EventMapper of(Class<?> type, Object mapper, Predicate<String> isChosen)
            throws NoSuchMethodException {
        boolean isJackson = !JSON_BINDING.equals(type.getName());
        Method write = type.getMethod(isJackson ? "writeValueAsString" : "toJson", Object.class);
        Method read = type.getMethod(isJackson ? "readValue" : "fromJson", String.class, Class.class);
        EventMapper.Reading plain = (json, target) -> call(mapper, read, json, target);
        StrictReading unconfigured = new StrictReading(plain);
        return new EventMapper(
                event -> (String) call(mapper, write, event),
                isJackson ? jacksonReading(type, mapper, isChosen).orElse(unconfigured) : unconfigured);
    }

    /**
     * Reads as JSON Binding does: a fraction is no whole number, and a time keeps its offset unless the application has chosen
     * a time zone. The mapper may be a shared bean, so only a reader derived from it is configured.
     *
     * @return empty if this version of Jackson lacks one of the methods
     */
    private static Optional<StrictReading> jacksonReading(Class<?> type, Object mapper, Predicate<String> isChosen) {
        boolean isJackson3 = JACKSON_3.equals(type.getName());
        try {
            Method readerFor = type.getMethod("readerFor", Class.class);
            Class<?> readers = readerFor.getReturnType();
            Map<Method, Object> switches = new HashMap<>();
            Class<?> features = sibling(type, "DeserializationFeature");
            Object config = type.getMethod(isJackson3 ? "deserializationConfig" : "getDeserializationConfig")
                    .invoke(mapper);
            if (Boolean.FALSE.equals(
                    config.getClass().getMethod("hasExplicitTimeZone").invoke(config))) {
                switches.put(
                        readers.getMethod("without", isJackson3 ? sibling(type, "cfg.DatatypeFeature") : features),
                        (isJackson3 ? sibling(type, "cfg.DateTimeFeature") : features)
                                .getField("ADJUST_DATES_TO_CONTEXT_TIME_ZONE")
                                .get(null));
            }
            switches.values().removeIf(feature -> isChosen.test(feature.toString()));
            Method read = readers.getMethod("readValue", String.class);
            Method with = readers.getMethod("with", features);
            Method without = readers.getMethod("without", features);
            Object failOnNull = features.getField("FAIL_ON_NULL_FOR_PRIMITIVES").get(null);
            Object truncate = features.getField("ACCEPT_FLOAT_AS_INT").get(null);
            Readers common = target -> {
                Object reader = call(mapper, readerFor, target);
                for (Map.Entry<Method, Object> off : switches.entrySet()) {
                    reader = call(reader, off.getKey(), off.getValue());
                }
                return call(reader, without, truncate);
            };
            return Optional.of(new StrictReading(
                    (json, target) -> call(call(common.of(target), with, failOnNull), read, json),
                    (json, target) -> call(call(common.of(target), without, failOnNull), read, json)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty();
        }
    }

    private static Class<?> sibling(Class<?> type, String name) throws ClassNotFoundException {
        return Class.forName(type.getPackageName() + '.' + name, true, type.getClassLoader());
    }

    private static Object call(Object mapper, Method method, Object... arguments) throws IOException {
        try {
            return method.invoke(mapper, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IOException(String.valueOf(e.getCause()), e);
        }
    }
}
