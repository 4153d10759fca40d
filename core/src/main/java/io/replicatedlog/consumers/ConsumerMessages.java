package io.replicatedlog.consumers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.syntax.StreamName;
import java.util.Optional;

/** Decides which messages a client may append to the streams of consumers. */
public final class ConsumerMessages {

    private ConsumerMessages() {}

    /** The reason to reject a message; empty if it fits its stream, or the stream is not a consumer's. */
    public static Optional<String> fault(String stream, byte[] message) {
        if (ConsumerName.isOfPositions(stream)) {
            return ConsumerPosition.beforeAppend(message)
                    .fault()
                    .map(fault -> rejection(stream, "the positions of a consumer", fault.sentence()));
        }
        if (stream.startsWith(StreamName.FAILED)
                && ConsumerJson.object(new String(message, UTF_8)).isEmpty()) {
            return Optional.of(rejection(stream, "the dead letters of a consumer", "not a JSON object"));
        }
        return Optional.empty();
    }

    private static String rejection(String stream, String content, String why) {
        return "The stream " + stream + " is reserved for " + content + ", and this message is not one (" + why
                + "). Append other messages to a stream with another name";
    }
}
