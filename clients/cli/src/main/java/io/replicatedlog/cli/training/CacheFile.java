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

    /** Stores the cache, and beside it the output of the program that checks it before each use. */
    void replaceWith(Path made) throws IOException, InterruptedException {
        Path checksum = made.resolveSibling("checksum");
        Process cksum = new ProcessBuilder("cksum")
                .redirectInput(made.toFile())
                .redirectOutput(checksum.toFile())
                .start();
        if (cksum.waitFor() != 0) {
            throw new IOException("cksum cannot read " + made);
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
