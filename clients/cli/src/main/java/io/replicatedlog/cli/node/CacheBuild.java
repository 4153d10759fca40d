package io.replicatedlog.cli.node;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;

/** Makes the {@link ServerCaches}, by starting the server once. The builds of the jar and of the image run it. */
public final class CacheBuild {

    /** The server's line for an application that has started. */
    private static final String APPLICATION_STARTED = "CWWKZ0001I";

    private CacheBuild() {}

    /** @param arguments the jar, or the server's folder {@code wlp}, which gets the caches */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path built = Path.of(arguments[0]).toAbsolutePath();
        try (ScratchDirectory scratch = new ScratchDirectory()) {
            Path work = scratch.path();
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
        }
    }

    private static void make(Path installation, Path output) throws IOException, InterruptedException {
        ServerCaches caches = new ServerCaches(installation);
        Files.deleteIfExists(installation.resolve(ServerCaches.ARCHIVE));
        Map<String, String> settings = new HashMap<>();
        DevelopmentNode.configure(settings, output);
        settings.put("HTTP_PORT", Integer.toString(DevelopmentNode.free(InetAddress.getLoopbackAddress(), 0)));
        settings.put("REPLICATEDLOG_ADVERTISED_URL", "http://127.0.0.1");
        try (ScratchServer server = new ScratchServer(Path.of(caches.plainPath()), output, settings)) {
            server.awaitStart();
            server.stop();
            if (!Files.readString(output.resolve("replicated-log/logs/trace.log"))
                    .contains(APPLICATION_STARTED)) {
                throw server.failure("has not started its application");
            }
        }
        caches.save(output);
    }
}
