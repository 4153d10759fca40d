package io.replicatedlog.connector;

import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceSettings;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The checked attributes of an incoming channel.
 *
 * @param decoder makes the payload of an entry, or throws; empty for an ignored type
 */
record IncomingSettings(
        String channel,
        String consumer,
        String streams,
        ConsumerOptions options,
        Function<Delivery, Optional<?>> decoder) {

    /**
     * Sends no request.
     *
     * @param taken the consumers of the application's other channels
     */
    static IncomingSettings read(Attributes attributes, Set<String> taken, LogClient log, Payloads payloads) {
        ServiceSettings settings = attributes.settings();
        if (settings.isOn("inbox", false)) {
            throw new IllegalArgumentException(
                    settings.nameOf("inbox")
                            + " is not supported, because a channel does not control its method's transaction."
                            + " Replace the channel with a call of Inbox.consume in an observer of Startup; see docs/develop/inbox.md");
        }
        String consumer = settings.required("consumer", name -> consumer(name, taken, log));
        String streams = attributes.stream(names -> streams(names, consumer, log));
        return new IncomingSettings(
                attributes.channel(),
                consumer,
                streams,
                ConsumerSettings.options(settings).onDemand(),
                payloads.decoder(settings, log));
    }

    private static String consumer(String name, Set<String> taken, LogClient log) {
        try {
            log.stream("consumer:" + name);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Expected 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :", e);
        }
        if (taken.contains(name)) {
            throw new IllegalArgumentException(
                    "Another channel has this consumer, and only one of them would be active");
        }
        return name;
    }

    private static String streams(String names, String consumer, LogClient log) {
        log.feed(names);
        if (names.equals("consumer:" + consumer) || names.equals("failed:" + consumer)) {
            throw new IllegalArgumentException("A consumer cannot read its own stream");
        }
        return names;
    }
}
