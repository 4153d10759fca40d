package io.replicatedlog.cli.training;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The place of one cache, beside the jar.
 *
 * @param kind {@code node} or {@code commands}
 */
record CacheFile(Path jar, String kind) {

    private static final int ROOT = 0;

    Path path() {
        return jar.resolveSibling(jar.getFileName().toString().replaceFirst("\\.jar$", "") + "." + kind + ".aot");
    }

    /** Fails if this user cannot write the cache, or nobody would trust the result. */
    void requireWritable() throws IOException {
        if (!Files.isWritable(jar.getParent())) {
            throw new IOException("Cannot write to " + jar.getParent() + ", where the caches belong beside the jar;"
                    + " run this with sudo");
        }
        Path draft = draft();
        Object user = Files.getAttribute(draft, "unix:uid");
        Files.delete(draft);
        if (!user.equals(ROOT) && !user.equals(Files.getAttribute(jar, "unix:uid"))) {
            throw new IOException("Only the owner of " + jar + " or root can make its caches; run this with sudo");
        }
    }

    /**
     * Stores the cache, and beside it the checksums that are compared before each use.
     *
     * @param installation the server's folder, which has the script for that
     */
    void replaceWith(Path made, Path installation) throws IOException, InterruptedException {
        Path checksum = made.resolveSibling("checksums");
        Process shell = new ProcessBuilder(
                        "/bin/sh",
                        "-c",
                        ". \"$0\" && aot_checksums \"$@\"",
                        installation + "/usr/servers/replicated-log/aot-cache.sh",
                        jar.toString(),
                        made.toString())
                .redirectOutput(checksum.toFile())
                .start();
        if (shell.waitFor() != 0 || !Files.readString(checksum).matches("(\\d+\\s+){4}")) {
            throw new IOException("Cannot compute the checksums of the caches with tail and cksum");
        }
        replace(path(), made);
        replace(Path.of(path() + ".cksum"), checksum);
    }

    /** Never writes to the former file, which running programs have mapped. */
    private void replace(Path file, Path content) throws IOException {
        Path draft = draft();
        try {
            try (OutputStream out = Files.newOutputStream(draft)) {
                Files.copy(content, out);
            }
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-r--r--"));
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    private Path draft() throws IOException {
        return Files.createTempFile(jar.getParent(), "." + path().getFileName(), ".new");
    }
}
