package io.replicatedlog.cli.training;

import io.replicatedlog.cli.node.ProgramFiles;
import io.replicatedlog.cli.node.ScratchDirectory;
import io.replicatedlog.cli.node.ScratchServer;
import io.replicatedlog.cli.setup.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** One run of {@code replicated-log train}. Another thread may close it at any time. */
public final class Training implements AutoCloseable {

    /** Keeps machine code out of the caches, because an image may run on another kind of processor than it was built on. */
    private static final String PORTABLE = "-XX:-AOTAdapterCaching";

    private final Consumer<String> progress;
    private final ScratchDirectory scratch;
    private final Path work;

    /** Guarded by the monitor, as is {@link #isClosed}. Each of these ends a process. */
    private final List<Runnable> started = new ArrayList<>();

    private boolean isClosed;

    public Training(Consumer<String> progress) throws IOException {
        this.progress = progress;
        scratch = new ScratchDirectory();
        work = scratch.path();
    }

    /**
     * @param commands has a {@code main} that runs typical commands
     * @return the caches
     */
    public List<Path> run(Class<?> commands) throws IOException, InterruptedException, GeneralSecurityException {
        CacheFile ofNodes = new CacheFile(ProgramFiles.jar(), "node");
        CacheFile ofCommands = new CacheFile(ProgramFiles.jar(), "commands");
        ofNodes.requireWritable();

        progress.accept("Starting two scratch nodes");
        ProgramFiles.unpack(work);
        ScratchCluster cluster = ScratchCluster.create(work.resolve("init"));
        // In one step, Java would need the memory for the node and for making its cache at the same time.
        String recording = " -XX:AOTConfiguration=../../recording";
        ScratchServer recorded = start(cluster, cluster.recorded(), "-XX:AOTMode=record" + recording);
        ScratchServer peer = start(cluster, cluster.peer(), ScratchServer.QUICK_COMPILER);
        recorded.awaitStart();
        peer.awaitStart();

        progress.accept("Recording appends and reads");
        try (Workload requests = new Workload(cluster)) {
            requests.run();
        }
        progress.accept("Recording commands");
        recordCommands(commands, cluster);
        recorded.stop();
        peer.close();

        progress.accept("Writing the caches");
        start(cluster, cluster.recorded(), PORTABLE + " -XX:AOTMode=create -XX:AOTCache=../../node.aot" + recording)
                .awaitSuccess();
        ofNodes.replaceWith(work.resolve("node.aot"), ProgramFiles.installation(work));
        ofCommands.replaceWith(work.resolve("commands.aot"), ProgramFiles.installation(work));
        return List.of(ofNodes.path(), ofCommands.path());
    }

    /** @param options relative paths start two levels below {@link #work}, in the server's output directory */
    private synchronized ScratchServer start(ScratchCluster cluster, NodeAddress node, String options)
            throws IOException {
        requireOpen();
        ScratchServer server = new ScratchServer(
                ProgramFiles.installation(work), work.resolve(node.directory()), cluster.settings(node, options));
        started.add(server::close);
        return server;
    }

    private void recordCommands(Class<?> commands, ScratchCluster cluster) throws IOException, InterruptedException {
        Path console = work.resolve("commands.log");
        ProcessBuilder builder = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-XX:+UnlockDiagnosticVMOptions",
                        PORTABLE,
                        "-XX:AOTCacheOutput=commands.aot",
                        "-cp",
                        ProgramFiles.jar().toString(),
                        commands.getName())
                .directory(work.toFile())
                .redirectInput(Files.writeString(work.resolve("lines"), "placed\npaid\n")
                        .toFile())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(console.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "LC_ALL",
                        "C.UTF-8",
                        "REPLICATEDLOG_URL",
                        cluster.recorded().url() + "," + cluster.peer().url(),
                        "REPLICATEDLOG_CACERT",
                        cluster.authority().toString(),
                        "REPLICATEDLOG_TOKEN",
                        cluster.token()));
        if (start(builder).waitFor() != 0) {
            throw new IOException(
                    "The commands have failed: " + Files.readString(console).strip());
        }
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException {
        requireOpen();
        Process process = builder.start();
        started.add(() -> {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().onExit().join();
        });
        return process;
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("The training was stopped");
        }
    }

    /** Ends all processes, and deletes their files. */
    @Override
    public synchronized void close() throws IOException {
        isClosed = true;
        started.forEach(Runnable::run);
        scratch.close();
    }
}
