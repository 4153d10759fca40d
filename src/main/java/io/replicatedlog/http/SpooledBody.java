package io.replicatedlog.http;

import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.StreamingOutput;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;

/**
 * Replaces {@link StreamedBody} if the server {@linkplain Transfer#canAbort cannot break a connection}. It completes the body in an
 * unlinked temporary file before it sends the first byte, so that a failure still gets an error status.
 */
public record SpooledBody(StreamingOutput body) implements StreamingOutput {

    /** In a container, temporary files count as memory. */
    static final long MAX_MIB = 16;

    /** A client can tell when a JSON document or a backup lacks its end, but not when lines are missing. */
    public static boolean isNeededFor(MediaType type) {
        return !MediaType.APPLICATION_JSON_TYPE.isCompatible(type)
                && !MediaType.APPLICATION_OCTET_STREAM_TYPE.isCompatible(type);
    }

    @Override
    public void write(OutputStream out) throws IOException {
        try (FileChannel file = temporaryFile()) {
            fill(file);
            Channels.newInputStream(file.position(0)).transferTo(out);
        }
    }

    private static FileChannel temporaryFile() {
        try {
            return FileChannel.open(Files.createTempFile("response", null), READ, WRITE, DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // an IOException would count as the client's fault
        }
    }

    private void fill(FileChannel file) {
        try {
            body.write(new FilterOutputStream(Channels.newOutputStream(file)) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    if (file.position() + length > MAX_MIB << 20) {
                        throw new BadRequestProblem(
                                ProblemType.BAD_REQUEST,
                                "On this version of Open Liberty, an NDJSON or CSV response is limited to " + MAX_MIB
                                        + " MiB; ask for fewer entries with limit, or for JSON");
                    }
                    out.write(bytes, from, length);
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
