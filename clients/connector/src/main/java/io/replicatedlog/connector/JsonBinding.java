package io.replicatedlog.connector;

import io.replicatedlog.client.EventMapper;
import jakarta.json.bind.Jsonb;
import jakarta.json.bind.JsonbBuilder;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The connector's own JSON Binding. Only this class names that API, which a platform may lack. */
final class JsonBinding {
    private final Jsonb jsonb = JsonbBuilder.create();
    private final EventMapper mapper =
            EventMapper.among(wanted -> Optional.of(jsonb).filter(any -> wanted == Jsonb.class), Jsonb.class);

    private JsonBinding() {}

    static Optional<JsonBinding> ofPlatform() {
        try {
            return Optional.of(new JsonBinding());
        } catch (NoClassDefFoundError | RuntimeException e) { // no API, or no provider
            return Optional.empty();
        }
    }

    EventMapper mapper() {
        return mapper;
    }

    void close() {
        try {
            jsonb.close();
        } catch (Exception e) {
            Logger.getLogger(LogConnector.class.getName()).log(Level.WARNING, "Cannot close JSON Binding", e);
        }
    }
}
