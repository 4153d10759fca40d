package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Slows the fsyncs of any program that was started with {@link #launcher}, and of its children. Changes take effect at once, and
 * outlast a restart of the program. Needs gcc, but not root. Thread-safe.
 */
public final class SlowDisk implements AutoCloseable {

    private static final Path SOURCE = Path.of("system-tests", "programs", "slow-fsync", "slow-fsync.c");
    private static final VarHandle FIELD = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    // The layout of "struct control" in the program.
    private static final int DELAY_NANOS = 0;
    private static final int STALL_NANOS = 8;
    private static final int IS_STALLED = 16;
    private static final int CONTROL_BYTES = 24;

    private static final Optional<Path> PROGRAM = compile();

    private final Path program;
    private final Path file;
    private final ByteBuffer control;

    private SlowDisk(Path program) {
        this.program = program;
        try {
            file = Files.createTempFile("slow-disk", ".control");
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
                control = channel.map(FileChannel.MapMode.READ_WRITE, 0, CONTROL_BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A disk that is not slow yet. Empty if the machine lacks gcc, or its kernel cannot hold system calls. */
    public static Optional<SlowDisk> create() {
        return PROGRAM.map(SlowDisk::new);
    }

    private static Optional<Path> compile() {
        try {
            Path program = Files.createTempFile(Path.of("target").toAbsolutePath(), "slow-fsync", "");
            program.toFile().deleteOnExit();
            // Static, because a preloaded libfaketime would make its sleeps end at once.
            if (!Command.succeeds("gcc", "-O2", "-static", "-pthread", "-o", program.toString(), SOURCE.toString())) {
                return Optional.empty();
            }
            try (SlowDisk probe = new SlowDisk(program)) {
                return Optional.of(program)
                        .filter(any -> Command.succeeds(program.toString(), probe.file.toString(), "true"));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The command in front of a program's, which the program's process replaces. */
    public List<String> launcher() {
        return List.of(program.toString(), file.toString());
    }

    /** Makes each fsync and fdatasync take this much longer. */
    public void delay(Duration each) {
        FIELD.setVolatile(control, DELAY_NANOS, each.toNanos());
    }

    /** Makes the next fsync take this long. Those that begin meanwhile wait for it. */
    public void stall(Duration once) {
        FIELD.setVolatile(control, STALL_NANOS, once.toNanos());
    }

    /** Returns whether an fsync is waiting in a {@link #stall}. */
    public boolean isStalled() {
        return (long) FIELD.getVolatile(control, IS_STALLED) != 0;
    }

    /** Ends a stall, and delays no further fsync. */
    public void heal() {
        delay(Duration.ZERO);
        stall(Duration.ZERO);
    }

    @Override
    public void close() throws IOException {
        heal();
        Files.deleteIfExists(file);
    }
}
