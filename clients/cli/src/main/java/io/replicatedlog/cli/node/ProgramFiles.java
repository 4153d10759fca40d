package io.replicatedlog.cli.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** The files of this program. The jar contains the server, except in the image, where the server is installed already. */
public final class ProgramFiles {

    /** Tells the server's {@code launch.sh} where to look for an AOT cache. */
    static final String JAR_VARIABLE = "NODE_JAR";

    private static final Path INSTALLED = Path.of("/opt/ol/wlp");

    private ProgramFiles() {}

    /** As the command line names it. With an AOT cache, a class's code source would be the jar's place during training. */
    public static Path givenJar() {
        return Path.of(System.getProperty("java.class.path").split(File.pathSeparator, 2)[0])
                .toAbsolutePath();
    }

    public static Path jar() throws IOException {
        return givenJar().toRealPath();
    }

    /** The server's folder {@code wlp}, once {@link #unpack} has run for this directory. */
    public static Path installation(Path directory) {
        return containsServer() ? NodeHome.installation(directory) : INSTALLED;
    }

    /** @param directory new, and known only to the caller */
    public static void unpack(Path directory) throws IOException {
        if (containsServer()) {
            NodeHome.unpack(jar(), directory);
        }
    }

    private static boolean containsServer() {
        return ProgramFiles.class.getResource("/wlp/bin/server") != null;
    }
}
