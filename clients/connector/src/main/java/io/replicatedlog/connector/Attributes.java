package io.replicatedlog.connector;

import static org.eclipse.microprofile.reactive.messaging.spi.ConnectorFactory.CHANNEL_NAME_ATTRIBUTE;

import io.replicatedlog.client.service.ServiceSettings;
import java.util.Optional;
import java.util.function.Function;

/**
 * The configuration of one channel. Each failure names the whole property.
 *
 * @param prefix {@code mp.messaging.incoming.} or {@code mp.messaging.outgoing.}
 * @param values returns the value of an attribute
 */
record Attributes(String prefix, Function<String, Optional<String>> values) {

    String channel() {
        return values.apply(CHANNEL_NAME_ATTRIBUTE).orElseThrow();
    }

    ServiceSettings settings() {
        return ServiceSettings.below(
                prefix + (channel().contains(".") ? '"' + channel() + '"' : channel()) + '.', values);
    }

    /** Parses the attribute {@code stream}, or else the name of the channel. */
    <T> T stream(Function<String, T> parser) {
        return settings().orElse("stream", channel(), parser);
    }
}
