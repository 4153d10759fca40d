package io.replicatedlog.client.internal.json;

import jakarta.json.JsonArrayBuilder;
import jakarta.json.JsonBuilderFactory;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonReader;
import jakarta.json.JsonReaderFactory;
import jakarta.json.JsonStructure;
import jakarta.json.spi.JsonProvider;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParserFactory;
import java.io.StringReader;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** Parses and builds JSON with the application's provider of JSON Processing. Thread-safe. */
public final class ClientJson {

    /** Parsson refuses more than 15 million characters by default. A page of entries may have more, and the node limits it. */
    private static final Map<String, ?> ANY_LENGTH = Map.of("org.eclipse.parsson.maxParsingLimit", Integer.MAX_VALUE);

    /** {@code null} before the first use. Kept, because each search for a provider reads the class path. */
    private static volatile Factories found;

    private record Factories(JsonReaderFactory readers, JsonParserFactory parsers, JsonBuilderFactory builders) {

        static Factories of(JsonProvider provider) {
            return new Factories(
                    provider.createReaderFactory(ANY_LENGTH),
                    provider.createParserFactory(ANY_LENGTH),
                    provider.createBuilderFactory(Map.of()));
        }
    }

    private ClientJson() {}

    /**
     * Finds the provider. Call it on a thread of the application, whose class loader may be needed.
     *
     * @throws IllegalStateException if no provider is found
     */
    public static void requireProvider() {
        try {
            found = find();
        } catch (JsonException | NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "No provider of JSON Processing found: add org.eclipse.parsson:parsson to the class path, or use a"
                            + " platform that has one",
                    e);
        }
    }

    /**
     * Searches with the class loader of the client. This class loader usually finds a provider, and does not depend on the
     * calling thread. If it finds none, the context class loader of the thread is used.
     */
    private static Factories find() {
        Thread thread = Thread.currentThread();
        ClassLoader known = thread.getContextClassLoader();
        thread.setContextClassLoader(ClientJson.class.getClassLoader());
        try {
            return Factories.of(JsonProvider.provider());
        } catch (JsonException e) {
            thread.setContextClassLoader(known);
            return Factories.of(JsonProvider.provider());
        } finally {
            thread.setContextClassLoader(known);
        }
    }

    private static Factories factories() {
        Factories factories = found;
        if (factories == null) {
            factories = find();
            found = factories;
        }
        return factories;
    }

    public static JsonObjectBuilder newObject() {
        return factories().builders().createObjectBuilder();
    }

    public static JsonArrayBuilder newArray() {
        return factories().builders().createArrayBuilder();
    }

    public static JsonArrayBuilder numbers(Collection<Long> numbers) {
        JsonArrayBuilder array = newArray();
        numbers.forEach(number -> array.add(number.longValue()));
        return array;
    }

    /** @throws JsonException if the text is not a JSON object */
    public static JsonObject object(String text) {
        try (JsonReader reader = factories().readers().createReader(new StringReader(text))) {
            return reader.readObject();
        }
    }

    public static JsonParser parser(String text) {
        return factories().parsers().createParser(new StringReader(text));
    }

    /** Empty unless the text is one object or array, within the limits of the provider. */
    public static Optional<JsonStructure> structure(String text) {
        String start = text.stripLeading();
        if (!start.startsWith("{") && !start.startsWith("[")) {
            return Optional.empty();
        }
        JsonParserFactory parsers = factories().parsers();
        try (JsonParser parser = parsers.createParser(new StringReader(text))) {
            parser.next();
            JsonStructure value = (JsonStructure) parser.getValue();
            return parser.hasNext() ? Optional.empty() : Optional.of(value);
        } catch (RuntimeException e) { // providers report their limits with exceptions of any type
            return Optional.empty();
        }
    }

    public static long number(String text, String name) {
        return number(object(text), name);
    }

    public static long number(JsonObject object, String name) {
        return object.getJsonNumber(name).longValue();
    }
}
