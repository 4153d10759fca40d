package io.replicatedlog;

import java.nio.file.Files;
import java.nio.file.Path;

/** Maven runs the tests of a module in the module's folder; other tools run them in the root. */
public final class ProjectRoot {

    private ProjectRoot() {}

    public static Path resolve(String path) {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.isDirectory(root.resolve("clients/cli"))) {
            root = root.getParent();
        }
        return root.resolve(path).normalize();
    }
}
