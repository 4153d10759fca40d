package io.replicatedlog.client.consumer;

import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonReader;
import jakarta.json.spi.JsonProvider;
import java.io.StringReader;

/** The provider of JSON Processing for the entries that consumers write. */
final class ConsumerJson {

    /** {@code null} before the first use. */
    private static volatile JsonProvider found;

    private ConsumerJson() {}

    /** Finds the provider as the client does: with its own class loader, or else with that of the calling thread. */
    static JsonProvider provider() {
        if (found == null) {
            Thread thread = Thread.currentThread();
            ClassLoader known = thread.getContextClassLoader();
            thread.setContextClassLoader(ConsumerJson.class.getClassLoader());
            try {
                found = JsonProvider.provider();
            } catch (JsonException e) {
                thread.setContextClassLoader(known);
                found = JsonProvider.provider();
            } finally {
                thread.setContextClassLoader(known);
            }
        }
        return found;
    }

    static JsonObjectBuilder object() {
        return provider().createObjectBuilder();
    }

    /** @throws JsonException if the text is not a JSON object */
    static JsonObject parse(String text) {
        try (JsonReader reader = provider().createReader(new StringReader(text))) {
            return reader.readObject();
        }
    }
}
