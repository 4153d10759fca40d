package io.replicatedlog.system.faults;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The DNS of one or more nodes, whose lookups can fail or hang. It is a hosts file, which Java reads for each lookup, so it needs no
 * root and no lookup leaves the machine. Not thread-safe.
 */
public final class NameServer implements AutoCloseable {

    /** The time for which a resolver waits for a dead name server. */
    private static final int HANG_S = 5;

    private final Path hosts;
    private final Path next;

    /** Opening a FIFO for reading blocks until it has a writer. */
    private final Path fifo;

    private final Map<String, List<String>> addresses = new TreeMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private boolean isHealthy = true;

    /** @param directory in which the server makes a folder for its files */
    public NameServer(Path directory) throws IOException {
        Path own = Files.createTempDirectory(Files.createDirectories(directory), "dns")
                .toAbsolutePath();
        hosts = Files.createFile(own.resolve("hosts"));
        next = own.resolve("next");
        fifo = own.resolve("fifo");
        Command.run("mkfifo", fifo.toString());
        timer.scheduleAtFixedRate(this::endHangingLookups, HANG_S, HANG_S, TimeUnit.SECONDS);
    }

    /** The settings of a node that asks only this server. */
    public Map<String, String> environment() {
        return Map.of("_JAVA_OPTIONS", "-Djdk.net.hosts.file=" + hosts);
    }

    /** Gives a name these addresses, in this order. A fault continues. */
    public void set(String name, String... all) {
        addresses.put(name, List.of(all));
        if (isHealthy) {
            heal();
        }
    }

    /** Every new lookup fails at once. Java still resolves {@code localhost}. */
    public void fail() {
        isHealthy = false;
        publish("");
    }

    /** Every new lookup hangs for up to {@value #HANG_S} s, and then fails. Consecutive lookups each take the whole time. */
    public void hang() {
        isHealthy = false;
        try {
            Files.move(Files.createLink(next, fifo), hosts, ATOMIC_MOVE);
            Files.deleteIfExists(next); // a move to another link of the same file does nothing
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** New lookups work again. Those that hang still take their time. */
    public void heal() {
        isHealthy = true;
        StringBuilder lines = new StringBuilder();
        addresses.forEach((name, all) -> all.forEach(
                address -> lines.append(address).append(' ').append(name).append('\n')));
        publish(lines.toString());
    }

    private void publish(String lines) {
        try {
            Files.move(Files.writeString(next, lines), hosts, ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The waiting readers find an empty file. */
    private void endHangingLookups() {
        try {
            new RandomAccessFile(fifo.toFile(), "rw").close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        heal();
        endHangingLookups();
    }
}
