package io.replicatedlog.backup;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Standard output or a pipe that receives a backup. A failure says how far the backup came. Not thread-safe. */
final class Outlet extends FilterOutputStream {

    private final boolean isOwned;
    private long writtenBytes;

    /** @param isOwned whether {@link #close} closes the stream */
    Outlet(OutputStream out, boolean isOwned) {
        super(out);
        this.isOwned = isOwned;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one});
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            throw new IOException(
                    "Cannot write the output: " + Backups.explain(e) + "; the backup is incomplete after byte "
                            + writtenBytes,
                    e);
        }
        writtenBytes += length;
    }

    @Override
    public void close() throws IOException {
        if (isOwned) {
            out.close();
        }
    }
}
