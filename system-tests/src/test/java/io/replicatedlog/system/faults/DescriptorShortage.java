package io.replicatedlog.system.faults;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lowers the limit of open files of a running node, and uses up the rest with idle connections. Closing undoes both. */
public final class DescriptorShortage implements AutoCloseable {

    private static final int SPARE = 20;

    private final long pid;
    private final String limit;
    private final List<Socket> idle = new ArrayList<>();

    public DescriptorShortage(LibertyNode node) {
        pid = node.awaitReady().pid(); // an earlier fault may have restarted it
        URI url = URI.create(node.url());
        try (Stream<String> limits = Files.lines(Path.of("/proc/" + pid + "/limits"))) {
            limit = limits.filter(line -> line.startsWith("Max open files"))
                    .findFirst()
                    .orElseThrow()
                    .split(" +")[3];
            int lowered = openFiles(node) + SPARE;
            Command.run("prlimit", "--pid=" + pid, "--nofile=" + lowered + ":");
            for (int i = 0; i < 5 * SPARE; i++) {
                idle.add(new Socket(url.getHost(), url.getPort()));
            }
            Command.run(
                    "prlimit",
                    "--pid=" + pid,
                    "--nofile=3:"); // otherwise each file that the node closes would end the shortage
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static boolean isPossible() {
        return Command.succeeds("prlimit", "--nofile");
    }

    public static int openFiles(LibertyNode node) throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/" + node.pid() + "/fd"))) {
            return (int) open.count();
        }
    }

    @Override
    public void close() {
        Closing.all(idle);
        Command.run("prlimit", "--pid=" + pid, "--nofile=" + limit + ":");
    }
}
