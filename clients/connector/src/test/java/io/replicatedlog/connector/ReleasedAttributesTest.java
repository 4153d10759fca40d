package io.replicatedlog.connector;

import static io.replicatedlog.connector.ScriptedLog.JSON;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.eclipse.microprofile.reactive.messaging.spi.Connector;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every attribute of a release is still read; {@code system-tests/released/README.md} describes the lists. */
class ReleasedAttributesTest {

    /** The attributes that a channel of a release must have. */
    private static final Map<String, String> REQUIRED = Map.of("channel-name", "orders", "consumer", "billing");

    private final Set<String> read = new TreeSet<>();

    @ParameterizedTest
    @ValueSource(strings = {"0b6fb25", "2b20664", "baf8c3c", "f84037f", "6a71028", "b529668", "6fa5578"})
    void shouldStillReadEveryAttribute(String release) throws IOException {
        ScriptedLog log = new ScriptedLog();
        read.add(
                "connector " + LogConnector.class.getAnnotation(Connector.class).value());
        IncomingSettings.read(watched("incoming"), Set.of(), log, JSON);
        new OutgoingChannel(watched("outgoing"), log, JSON, Runnable::run);
        Path list = Path.of("../../system-tests/released", release, "lists/connector-attributes.txt");
        if (release.equals(System.getProperty("released.write"))) {
            Files.write(list, read);
        }

        assertThat(Files.readAllLines(list)).isNotEmpty().isSubsetOf(read);
    }

    private Attributes watched(String direction) {
        return new Attributes("mp.messaging." + direction + ".", name -> {
            read.add(direction + " " + name);
            return Optional.ofNullable(REQUIRED.get(name));
        });
    }
}
