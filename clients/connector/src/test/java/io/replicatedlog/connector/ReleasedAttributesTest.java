package io.replicatedlog.connector;

import static io.replicatedlog.connector.ScriptedLog.JSON;

import io.replicatedlog.released.Manual;
import io.replicatedlog.released.ReleasedList;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.reactive.messaging.spi.Connector;
import org.junit.jupiter.api.Test;

/** Every attribute of the last release is still read; {@code system-tests/released/README.md} describes the lists. */
class ReleasedAttributesTest {

    /** The attributes that a channel of the last release must have. */
    private static final Map<String, String> REQUIRED = Map.of("channel-name", "orders", "consumer", "billing");

    private final Set<String> read = new TreeSet<>();

    @Test
    void shouldStillReadEveryAttribute() {
        ScriptedLog log = new ScriptedLog();
        read.add(
                "connector " + LogConnector.class.getAnnotation(Connector.class).value());
        IncomingSettings.read(watched("incoming"), Set.of(), log, JSON);
        new OutgoingChannel(watched("outgoing"), log, JSON, Runnable::run);

        ReleasedList.assertStillThere("connector-attributes.txt", read, line -> Manual.shows(line.split(" ")[1]));
    }

    private Attributes watched(String direction) {
        return new Attributes("mp.messaging." + direction + ".", name -> {
            read.add(direction + " " + name);
            return Optional.ofNullable(REQUIRED.get(name));
        });
    }
}
