package io.replicatedlog.channel;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.log.InMemoryLog;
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
        InMemoryLog log = new InMemoryLog(2L * messageBytes + 1_000);
        log.append(1, 0, new byte[0], List.of(new byte[messageBytes]));
        return new Batch(
                new Epoch(new UUID(0, 1), 1),
                0,
                0,
                0,
                1,
                0,
                Map.of(),
                0,
                new UUID(0, 2),
                URI.create("http://primary:8080"),
                Optional.empty(),
                1,
                log.read(0, 1, messageBytes));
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
