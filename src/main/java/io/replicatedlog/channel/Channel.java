package io.replicatedlog.channel;

import static java.util.logging.Level.FINE;

import io.replicatedlog.tracing.Tracing;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.logging.Logger;

/**
 * One end of a channel. It reads the answer to its own call, and writes the answer to the other node's call.
 *
 * <p>One thread at a time sends, and one receives. Any thread may close the channel, which ends a blocked read.
 */
final class Channel implements AutoCloseable {

    private static final Logger LOG = Logger.getLogger(Channel.class.getName());

    /** The client and the answer that {@link #close} ends. Guarded by the monitor. */
    private final List<AutoCloseable> parts = new ArrayList<>();

    private final Pipeline pipeline = new Pipeline(this);

    private boolean isClosed;

    private volatile InputStream in = InputStream.nullInputStream();
    private volatile OutputStream out;

    /** Makes this end's call, and receives from its answer from now on. Takes over the client. */
    void call(ChannelClient client, Function<ChannelClient, InputStream> call) throws IOException {
        own(client);
        in = Tracing.untraced(() -> call.apply(client));
    }

    /** Sends to this answer from now on, and takes it over. */
    void answer(OutputStream answer) throws IOException {
        own(answer);
        out = answer;
    }

    private void own(AutoCloseable part) throws IOException {
        synchronized (this) {
            if (!isClosed) {
                parts.add(part);
                return;
            }
        }
        close(part);
        throw new IOException("The channel is closed");
    }

    void send(byte[] frame) throws IOException {
        if (out == null) {
            throw new IOException("The other node has not called");
        }
        Frames.write(out, frame);
    }

    byte[] receive() throws IOException {
        return Frames.read(in);
    }

    /** Sends a frame and receives its answer. Unlike those two methods, it may be called by several threads at once. */
    byte[] exchange(byte[] frame) throws IOException {
        return pipeline.exchange(frame);
    }

    @Override
    public void close() {
        List<AutoCloseable> open;
        synchronized (this) {
            isClosed = true;
            open = List.copyOf(parts);
            parts.clear();
        }
        open.forEach(Channel::close);
    }

    private static void close(AutoCloseable part) {
        try {
            part.close();
        } catch (Exception e) {
            LOG.log(FINE, "Cannot close a part of a channel", e);
        }
    }
}
