package io.replicatedlog.cli.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.replicatedlog.backup.Backups;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * The server's resolved features, scanned annotations and parsed descriptions, which shorten a start. The build makes them once
 * ({@link CacheBuild}), and each start gets a new copy as its work area. So a first start and a start after a kill are as quick as any
 * other. The caches have nothing of a node's settings. Without them, a node only starts more slowly.
 */
public final class ServerCaches {

    /** The name of their archive, in the server's installation. */
    static final String ARCHIVE = "caches.zip";

    private static final String WORK_AREA = "replicated-log/workarea";

    /** The server locks this file of its work area while it runs. */
    private static final String LOCK = ".sLock";

    /** The server deletes this file of its work area at the end of an orderly stop. */
    private static final String RUNNING = ".sRunning";

    /** Stands for the path of the installation in the archive. */
    private static final String ANYWHERE = "/INSTALLATION-OF-THE-SERVER";

    /** The server's files would each escape other characters in their own way. */
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/.-]+");

    /** The settings and the id of the server that made the caches, its locks, and its copies of the application's libraries. */
    private static final Pattern LEFT_OUT = Pattern.compile(
            "\\.s\\w+|.*/data/(configStamp|configs\\.data|extended\\.bundle\\.cache|variableCacheData|serverId|cache/.*\\.jar)");

    /** In these files, two bytes with its length precede each text. */
    private static final Pattern BINARY = Pattern.compile(".*/(feature\\.cache|framework\\.info\\.\\d+)");

    /** The start of such a text, in front of a path. */
    private static final List<String> PREFIXES = List.of("kernel@reference:file:", "feature@reference:file:");

    private final Path installation;

    /** @param installation the server's folder {@code wlp} */
    ServerCaches(Path installation) {
        this.installation = installation;
    }

    /** For {@code ./cluster} and the image: the arguments are {@code save} or {@code restore}, the installation, and the output directory. */
    public static void main(String[] arguments) throws IOException {
        ServerCaches caches = new ServerCaches(Path.of(arguments[1]));
        if ("save".equals(arguments[0])) {
            caches.save(Path.of(arguments[2]));
        } else {
            caches.restore(Path.of(arguments[2]));
        }
    }

    /**
     * Replaces the work area with the caches, or empties it if they are missing or damaged. Leaves the work area of a running server alone.
     *
     * @param output the server's {@code WLP_OUTPUT_DIR}
     */
    void restore(Path output) {
        Path workArea = output.resolve(WORK_AREA);
        try {
            if (Files.isSymbolicLink(workArea)) {
                Files.delete(workArea); // its target may have other files
            }
            Path lockFile = Files.createDirectories(workArea).resolve(LOCK);
            try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                if (lock.tryLock() != null) {
                    replace(workArea.toRealPath());
                }
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            System.err.println("The server starts without its caches, which takes longer: "
                    + (e instanceof IOException failure ? Backups.explain(failure) : e.getMessage()));
        }
    }

    private void replace(Path workArea) throws IOException {
        empty(workArea);
        if (Files.notExists(installation.resolve(ARCHIVE))) {
            return;
        }
        String path = plainPath();
        try (ZipFile archive = new ZipFile(installation.resolve(ARCHIVE).toFile())) {
            CRC32 checksum = new CRC32();
            for (ZipEntry entry : Collections.list(archive.entries())) {
                Path file = workArea.resolve(entry.getName()).normalize();
                if (!file.startsWith(workArea)) {
                    throw new IOException(archive.getName() + " is damaged");
                }
                try (InputStream in = archive.getInputStream(entry)) {
                    byte[] content = in.readAllBytes();
                    add(checksum, entry.getName(), content);
                    Files.createDirectories(file.getParent());
                    Files.write(file, moved(entry.getName(), content, ANYWHERE, path));
                }
            }
            if (!Long.toString(checksum.getValue()).equals(archive.getComment())) {
                throw new IOException(archive.getName() + " is damaged");
            }
        } catch (IOException | IllegalArgumentException e) {
            empty(workArea);
            throw e;
        }
    }

    /** Replaces the caches with the work area of a server of this installation, which has stopped in order. */
    void save(Path output) throws IOException {
        Path workArea = output.resolve(WORK_AREA);
        if (Files.exists(workArea.resolve(RUNNING))) {
            throw new IOException("The server of " + workArea + " has not stopped in order");
        }
        Path unfinished = installation.resolve(ARCHIVE + ".new");
        String path = plainPath();
        try (ZipOutputStream archive = new ZipOutputStream(Files.newOutputStream(unfinished));
                Stream<Path> files = Files.walk(workArea)) {
            CRC32 checksum = new CRC32();
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                String name = workArea.relativize(file).toString();
                if (!LEFT_OUT.matcher(name).matches()) {
                    byte[] content = moved(name, Files.readAllBytes(file), path, ANYWHERE);
                    add(checksum, name, content);
                    archive.putNextEntry(new ZipEntry(name));
                    archive.write(content);
                }
            }
            archive.setComment(Long.toString(checksum.getValue()));
        }
        Files.move(unfinished, installation.resolve(ARCHIVE), StandardCopyOption.ATOMIC_MOVE);
    }

    /** @throws IOException if this installation can have no caches */
    String plainPath() throws IOException {
        String path = installation.toRealPath().toString();
        if (!PLAIN_PATH.matcher(path).matches()) {
            throw new IOException(path + " has other characters than A-Z, a-z, 0-9 and ._-/");
        }
        return path;
    }

    /** The checksums of the ZIP format do not cover names. */
    private static void add(CRC32 checksum, String name, byte[] content) {
        checksum.update(name.getBytes(ISO_8859_1));
        checksum.update(content);
    }

    /** The content of a file with another path of the installation. */
    private static byte[] moved(String name, byte[] content, String from, String to) {
        String text = new String(content, ISO_8859_1);
        if (!BINARY.matcher(name).matches()) {
            // Only a restore rejects it, so that a newer server still builds.
            if (ANYWHERE.equals(from) && text.contains(from) && text.indexOf(0) >= 0) {
                throw new IllegalArgumentException(name + " has an unknown format in this version of Open Liberty");
            }
            return text.contains(from) ? text.replace(from, to).getBytes(ISO_8859_1) : content;
        }
        StringBuilder moved = new StringBuilder(text.length());
        int done = 0;
        for (int at = text.indexOf(from); at >= 0; at = text.indexOf(from, done)) {
            int start = startOfText(text, at);
            if (start - 2 < done) {
                throw new IllegalArgumentException(name + " is damaged");
            }
            int length = (text.charAt(start - 2) << 8 | text.charAt(start - 1)) + to.length() - from.length();
            moved.append(text.substring(done, start - 2))
                    .append((char) (length >> 8))
                    .append((char) (length & 0xFF))
                    .append(text, start, at)
                    .append(to);
            done = at + from.length();
        }
        return moved.append(text.substring(done)).toString().getBytes(ISO_8859_1);
    }

    private static int startOfText(String file, int path) {
        for (String prefix : PREFIXES) {
            if (file.startsWith(prefix, path - prefix.length())) {
                return path - prefix.length();
            }
        }
        return path;
    }

    /** Deletes all that is in a directory, except for the server's lock. */
    static void empty(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.skip(1).sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(directory.resolve(LOCK))) {
                    Files.delete(file);
                }
            }
        }
    }
}
