package io.replicatedlog.system.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.replicatedlog.system.fixture.Command;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** A program on the switch of a {@link Network} that delays the packets between its hosts. Needs gcc and root. Not thread-safe. */
final class PacketDelay implements AutoCloseable {

    private static final Path SOURCE = Path.of("system-tests", "programs", "slow-packets", "slow-packets.c");
    private static final String DEVICE = "delay";

    /** Holds a burst while the program waits for a processor. */
    private static final String QUEUE_FRAMES = "10000";

    private static final Optional<Path> PROGRAM = compile();

    private final Process process;

    private PacketDelay(Path program, String switchNamespace) {
        // A network does not get slower when the hosts are busy, so the program has priority over them.
        process = Command.start(
                "ready", "ip", "netns", "exec", switchNamespace, "nice", "-n", "-20", program.toString(), DEVICE);
    }

    /** Delays nothing yet. Empty if the machine lacks gcc or tap devices. */
    static Optional<PacketDelay> plugInto(String switchNamespace) {
        Optional<PacketDelay> delay = PROGRAM.filter(any -> Files.isWritable(Path.of("/dev/net/tun")))
                .map(program -> new PacketDelay(program, switchNamespace));
        if (delay.isPresent()) {
            Command.run("ip -n %s link set %s txqueuelen %s master %s up"
                    .formatted(switchNamespace, DEVICE, QUEUE_FRAMES, Network.BRIDGE)
                    .split(" "));
        }
        return delay;
    }

    private static Optional<Path> compile() {
        try {
            Path program = Files.createTempFile(Path.of("target").toAbsolutePath(), "slow-packets", "");
            program.toFile().deleteOnExit();
            return Optional.of(program)
                    .filter(any -> Command.succeeds("gcc", "-O2", "-o", program.toString(), SOURCE.toString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The MAC address that leads to a host through this program. */
    static String aliasOf(Uplink host) {
        return "02:00:00:00:01:%02x".formatted(host.number());
    }

    /** Sets the delay in one direction. */
    void set(Uplink from, Uplink to, Duration delay) {
        String line = from.number() + " " + to.number() + " " + delay.toNanos() / 1_000 + "\n";
        try {
            process.getOutputStream().write(line.getBytes(US_ASCII));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        Command.stop(process);
    }
}
