package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The network, disk and clock of one node of the fault lab, as far as this machine allows. */
final class FaultyPlace implements AutoCloseable {

    private static final String LOOPBACK = "127.0.0.1";

    private final Path folder;
    private boolean isClosed;
    final Optional<NodeNamespace> network;
    final Optional<NodeDisk> disk;
    final Optional<SlowDisk> fsyncs;
    final Optional<NodeClock> clock;

    /** @param hasOwnDisk whether the node's files are in memory, where the disk can be filled */
    FaultyPlace(boolean hasOwnDisk) {
        try {
            folder = Files.createTempDirectory("replicated-log-lab");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        network = NodeNamespace.create();
        disk = hasOwnDisk ? NodeDisk.mount(folder.resolve("disk")) : Optional.empty();
        fsyncs = SlowDisk.create();
        clock = NodeClock.create(folder.resolve("clock"));
        // Cleans up if the test run is interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    LibertyNode.Place forNode() {
        Map<String, String> environment = new HashMap<>();
        disk.ifPresent(own -> environment.putAll(own.environment()));
        clock.ifPresent(own -> environment.putAll(own.environment()));
        List<String> launcher = new ArrayList<>();
        network.ifPresent(own -> launcher.addAll(own.launcher()));
        fsyncs.ifPresent(own -> launcher.addAll(own.launcher()));
        return new LibertyNode.Place(network.map(NodeNamespace::host).orElse(LOOPBACK), launcher, environment);
    }

    /** The address at which the node reaches the test. */
    String gateway() {
        return network.map(NodeNamespace::gateway).orElse(LOOPBACK);
    }

    /** Heals the network and the disk. */
    void heal() {
        network.ifPresent(NodeNamespace::heal);
        disk.ifPresent(NodeDisk::heal);
        fsyncs.ifPresent(SlowDisk::heal);
    }

    /** Must be called after the node has ended. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        List<AutoCloseable> opened = new ArrayList<>();
        network.ifPresent(opened::add);
        disk.ifPresent(opened::add);
        fsyncs.ifPresent(opened::add);
        clock.ifPresent(opened::add);
        opened.add(this::deleteFolder);
        Closing.all(opened);
    }

    private void deleteFolder() throws IOException {
        Files.deleteIfExists(folder.resolve("disk"));
        Files.deleteIfExists(folder.resolve("clock"));
        Files.delete(folder);
    }
}
