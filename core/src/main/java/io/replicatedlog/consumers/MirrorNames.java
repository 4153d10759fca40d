package io.replicatedlog.consumers;

import io.replicatedlog.log.StorageException;
import io.replicatedlog.primary.AppendStreams;
import io.replicatedlog.streams.IndexBehindException;
import java.util.List;
import java.util.Optional;

/** Keeps a consumer from taking the name of a mirror. It would begin at the mirror's position, and skip all earlier entries. Thread-safe; may wait for the disk. */
public record MirrorNames(ConsumerLog log) {

    /** The reason to refuse an append; empty unless the append stores a consumer's position behind the report of a mirror. */
    public Optional<String> conflict(AppendStreams streams, List<byte[]> messages) {
        for (String stream :
                streams.expected().keySet()) { // each consumer appends on this condition; an import does not
            int last = ConsumerName.isOfPositions(stream) ? streams.names().lastIndexOf(stream) : -1;
            if (last >= 0 && isOfMirror(stream) && isOfConsumer(messages.get(last))) {
                ConsumerName name = ConsumerName.ofPositions(stream);
                return Optional.of("The name " + name
                        + " belongs to a mirror. Give this consumer another name. If that mirror is gone, run: replicated-log consumers delete "
                        + name);
            }
        }
        return Optional.empty();
    }

    private boolean isOfMirror(String stream) {
        try {
            return log.newest(stream)
                    .filter(entry -> entry.message().contains("\"mirror\"")
                            && ConsumerPosition.of(entry).isOfMirror())
                    .isPresent();
        } catch (IndexBehindException | StorageException e) {
            return false; // the append fails for the same cause, in its order
        }
    }

    private static boolean isOfConsumer(byte[] message) {
        return ConsumerPosition.ofNew(message)
                .filter(position -> !position.isOfMirror())
                .isPresent();
    }
}
