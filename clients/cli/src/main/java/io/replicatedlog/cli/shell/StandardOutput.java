package io.replicatedlog.cli.shell;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.WritableByteChannel;
import java.util.concurrent.locks.LockSupport;

/**
 * Standard output or standard error of the process. A write stores every byte or fails, even if the descriptor is
 * non-blocking, as under Node.js. It uses a channel, because only a channel tells how much a full pipe has accepted.
 */
public final class StandardOutput extends OutputStream {

    /** A channel copies the bytes of each call. */
    static final int MAX_CALL_BYTES = 64 * 1024;

    private static final long FIRST_PAUSE_NANOS = 50_000;
    private static final int MAX_DOUBLINGS = 9;

    private final WritableByteChannel channel;

    public StandardOutput(WritableByteChannel channel) {
        this.channel = channel;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        long attempts = 0;
        for (int done = 0; done < length; ) {
            int count = channel.write(ByteBuffer.wrap(bytes, offset + done, Math.min(length - done, MAX_CALL_BYTES)));
            done += count;
            if (count == 0) {
                pause(attempts++);
            } else {
                attempts = 0;
            }
        }
    }

    /** Waits for a non-blocking descriptor, up to 26 ms. Java cannot select on a descriptor that it has inherited. */
    static void pause(long earlierAttempts) {
        LockSupport.parkNanos(FIRST_PAUSE_NANOS << Math.min(earlierAttempts, MAX_DOUBLINGS));
    }

    /** Returns whether a write failed because the reader has closed its pipe. */
    static boolean isBrokenPipe(IOException failure) {
        String text = String.valueOf(failure.getMessage());
        return text.equals("Broken pipe") || text.equals(brokenPipeText());
    }

    /** Java reports only the text of an error, in the user's language. So this method causes the same error. */
    private static String brokenPipeText() {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
            }
            return "";
        } catch (IOException e) {
            return e.getMessage();
        }
    }
}
