package io.replicatedlog.connector;

import static org.eclipse.microprofile.reactive.messaging.spi.ConnectorFactory.CHANNEL_NAME_ATTRIBUTE;

import java.util.NoSuchElementException;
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

    /** @throws NoSuchElementException if the attribute is not set */
    <T> T required(String attribute, Function<String, T> parser) {
        return optional(attribute, parser)
                .orElseThrow(() -> new NoSuchElementException(property(attribute) + " is required, but not set"));
    }

    <T> Optional<T> optional(String attribute, Function<String, T> parser) {
        return values.apply(attribute).map(value -> parse(attribute, value, parser));
    }

    /** Parses the attribute {@code stream}, or else the name of the channel. */
    <T> T stream(Function<String, T> parser) {
        return parse("stream", values.apply("stream").orElseGet(this::channel), parser);
    }

    private <T> T parse(String attribute, String value, Function<String, T> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException e) {
            String why = e instanceof NumberFormatException ? "Expected a whole number" : e.getMessage();
            throw new IllegalArgumentException(property(attribute) + " cannot be \"" + value + "\". " + why, e);
        }
    }

    private String property(String attribute) {
        return prefix + (channel().contains(".") ? '"' + channel() + '"' : channel()) + "." + attribute;
    }
}
