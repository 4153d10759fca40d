package io.replicatedlog.cli.shell;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;

/** Standard input of the process. A read waits even if the descriptor is non-blocking; {@link #close} ends that wait. */
final class StandardInput extends InputStream {

    private final ReadableByteChannel channel;

    StandardInput(ReadableByteChannel channel) {
        this.channel = channel;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer buffer = ByteBuffer.wrap(bytes, offset, Math.min(length, StandardOutput.MAX_CALL_BYTES));
        int count = channel.read(buffer);
        for (long attempts = 0; count == 0 && length > 0; attempts++) {
            StandardOutput.pause(attempts);
            count = channel.read(buffer);
        }
        return count;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
