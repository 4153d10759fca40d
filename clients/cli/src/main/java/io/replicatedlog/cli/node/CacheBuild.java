package io.replicatedlog.cli.node;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

/** Makes the {@link ServerCaches}, by starting the server once. The builds of the jar and of the image run it. */
public final class CacheBuild {

    private static final long LIMIT_MINUTES = 10;
    private static final long POLL_MS = 100;

    /** The server's line at the end of its start, and its line for an application that has started. */
    private static final String SERVER_STARTED = "CWWKF0011I";

    private static final String APPLICATION_STARTED = "CWWKZ0001I";

    private CacheBuild() {}

    /** @param arguments the jar, or the server's folder {@code wlp}, which gets the caches */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path built = Path.of(arguments[0]).toAbsolutePath();
        Path work = Files.createTempDirectory("replicated-log-caches");
        try {
            if (Files.isDirectory(built)) {
                make(built, work);
            } else {
                Path installation = NodeHome.installation(work);
                NodeHome.unpack(built, work);
                make(installation, work);
                try (FileSystem jar = FileSystems.newFileSystem(built)) {
                    Files.copy(
                            installation.resolve(ServerCaches.ARCHIVE),
                            NodeHome.installation(jar.getPath("/")).resolve(ServerCaches.ARCHIVE),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } finally {
            ServerCaches.empty(work);
            Files.delete(work);
        }
    }

    private static void make(Path installation, Path output) throws IOException, InterruptedException {
        ServerCaches caches = new ServerCaches(installation);
        Files.deleteIfExists(installation.resolve(ServerCaches.ARCHIVE));
        Path console = output.resolve("console.log");
        ProcessBuilder builder = new ProcessBuilder(
                        "/bin/sh", caches.plainPath() + "/bin/server", "run", "replicated-log")
                .redirectErrorStream(true)
                .redirectOutput(console.toFile());
        builder.environment().keySet().removeIf(name -> !"PATH".equals(name)); // the caller's settings are for nodes
        DevelopmentNode.configure(builder.environment(), output);
        builder.environment().put("HTTP_HOST", "127.0.0.1");
        builder.environment()
                .put("HTTP_PORT", Integer.toString(DevelopmentNode.free(InetAddress.getLoopbackAddress(), 0)));
        builder.environment().put("REPLICATEDLOG_ADVERTISED_URL", "http://127.0.0.1");
        Process server = builder.start();
        Runtime.getRuntime().addShutdownHook(new Thread(server::destroyForcibly));
        server.onExit().orTimeout(LIMIT_MINUTES, TimeUnit.MINUTES).exceptionally(late -> server.destroyForcibly());
        while (server.isAlive() && !Files.readString(console).contains(SERVER_STARTED)) {
            server.waitFor(POLL_MS, TimeUnit.MILLISECONDS);
        }
        server.destroy();
        if (!NodeProcess.STOPPED.contains(server.waitFor())
                || !Files.readString(output.resolve("replicated-log/logs/trace.log"))
                        .contains(APPLICATION_STARTED)) {
            throw new IOException("The server has not started and stopped in order:\n" + Files.readString(console));
        }
        caches.save(output);
    }
}
