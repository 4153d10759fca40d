package io.replicatedlog.rocks;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.replicatedlog.time.Clock;
import java.io.IOException;
import java.nio.file.Path;

/** The native library of RocksDB on a machine that cannot load it. Each run asks for it. */
public final class UnloadableLibrary implements Runnable {

    private final RocksLibrary library;
    private long attempts;

    /** @param isNoexec whether the file can be written, but not loaded; otherwise the disks are full */
    public UnloadableLibrary(boolean isNoexec, Clock clock) {
        library = new RocksLibrary(
                directory -> {
                    attempts++;
                    if (isNoexec) {
                        throw new UnsatisfiedLinkError("failed to map segment from shared object");
                    }
                    throw new IOException("No space left on device");
                },
                clock);
    }

    @Override
    public void run() {
        assertThatIOException().isThrownBy(() -> library.load(Path.of("data")));
    }

    /** The number of times that the library was unpacked. */
    public long attempts() {
        return attempts;
    }
}
