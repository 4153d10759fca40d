package io.replicatedlog.channel;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Batch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Batches and frames for the tests of both ends. */
final class Samples {

    private Samples() {}

    static Batch batch(int messageBytes) {
        return batch(0, messageBytes, Map.of());
    }

    static Batch batch(long offset, int messageBytes, Map<UUID, Long> acknowledged) {
        return new Batch(
                new Epoch(new UUID(0, 1), 1),
                0,
                0,
                0,
                offset + 1,
                0,
                acknowledged,
                0,
                new UUID(0, 2),
                URI.create("http://primary:8080"),
                Optional.empty(),
                1,
                Records.encode(offset, 1, 0, List.of(new byte[0]), List.of(new byte[messageBytes])));
    }

    static byte[] frames(byte[]... contents) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            for (byte[] content : contents) {
                Frames.write(out, content);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /** An answer that keeps its bytes. */
    static final class Written extends ByteArrayOutputStream {
        boolean isClosed;

        @Override
        public void close() {
            isClosed = true;
        }
    }
}
