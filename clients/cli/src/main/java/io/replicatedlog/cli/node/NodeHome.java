package io.replicatedlog.cli.node;

import io.replicatedlog.backup.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The directory with one node's copy of the server and its log files. A lock keeps other nodes out. */
final class NodeHome implements AutoCloseable {

    private static final String SERVER = "wlp/";
    private static final String KEY_STORES = SERVER + "usr/servers/replicated-log/resources/security";

    /** The time of all files of the server. The {@link ServerCaches} are valid only for files with the times that they know. */
    private static final FileTime MODIFIED = FileTime.fromMillis(1_767_225_600_000L);

    private static final int BUFFER_BYTES = 256 * 1024;

    private final Path directory;
    private final FileChannel lock;

    /** The operator has named exactly this directory; earlier releases kept logs among the server's files there. */
    private final boolean isOperators;

    private NodeHome(Path directory, FileChannel lock, boolean isOperators) {
        this.directory = directory;
        this.lock = lock;
        this.isOperators = isOperators;
    }

    /** Takes the directory that is named after the node's port. Nodes with the same port get numbers. */
    static NodeHome claim(Map<String, String> environment, Path home, Path temporary) throws IOException {
        String exact = environment.getOrDefault("WLP_JAR_EXTRACT_DIR", "");
        if (!exact.isEmpty()) {
            return lock(FileNames.path(exact), true).orElseThrow(() -> new IOException("Another node uses " + exact));
        }
        Path root = root(environment.getOrDefault("WLP_JAR_EXTRACT_ROOT", ""), home, temporary);
        String port = "on".equals(environment.get("TLS"))
                ? environment.getOrDefault("HTTPS_PORT", "8443")
                : environment.getOrDefault("HTTP_PORT", "8080");
        String name = "node-" + port.replaceAll("\\D", "");
        Optional<NodeHome> free = lock(createPrivate(root.resolve(name)), false);
        for (int number = 2; free.isEmpty(); number++) {
            free = lock(createPrivate(root.resolve(name + "-" + number)), false);
        }
        return free.get();
    }

    private static Path root(String configured, Path home, Path temporary) throws IOException {
        if (!configured.isEmpty()) {
            return FileNames.path(configured);
        }
        if (home.isAbsolute() && Files.isDirectory(home) && Files.isWritable(home)) {
            return home.resolve(".replicated-log");
        }
        return createPrivate(temporary.resolve("replicated-log-" + user(temporary)));
    }

    /** Another user could have created this name, to have its own programs run. */
    private static Path createPrivate(Path directory) throws IOException {
        Files.createDirectories(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        if (!user(directory).equals(Files.getAttribute(directory, "unix:uid", LinkOption.NOFOLLOW_LINKS))
                || PosixFilePermissions.toString(Files.getPosixFilePermissions(directory, LinkOption.NOFOLLOW_LINKS))
                                .indexOf('w', 3)
                        >= 0) {
            throw new IOException(directory + " is open to another user");
        }
        return directory;
    }

    /** The id of this process's user, as the owner of a new file shows it. */
    private static Object user(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, "replicated-log", null);
        Object user = Files.getAttribute(probe, "unix:uid");
        Files.delete(probe);
        return user;
    }

    private static Optional<NodeHome> lock(Path directory, boolean isOperators) throws IOException {
        Files.createDirectories(directory);
        FileChannel lock =
                FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (lock.tryLock() == null) {
            lock.close();
            return Optional.empty();
        }
        return Optional.of(new NodeHome(directory.toRealPath(), lock, isOperators));
    }

    Path directory() {
        return directory;
    }

    /** The server's folder in a directory that it was unpacked to. */
    static Path installation(Path directory) {
        return directory.resolve(SERVER);
    }

    /** Writes a file of arguments for Java. Unlike a command line, other users cannot read it. */
    Path writeArguments(List<String> arguments) throws IOException {
        Path file = directory.resolve("java-arguments");
        Files.deleteIfExists(file);
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        return Files.write(
                file,
                arguments.stream()
                        .map(argument -> '"'
                                + argument.replace("\\", "\\\\")
                                        .replace("\"", "\\\"")
                                        .replace("\n", "\\n")
                                + '"')
                        .toList());
    }

    /** Unpacks the server into a new directory, which only the caller knows. */
    static void unpack(Path jar, Path directory) throws IOException {
        try (NodeHome home = lock(directory, false).orElseThrow()) {
            home.unpack(jar);
        }
    }

    /** The default directory for the server's own output. */
    Path output() {
        return isOperators ? installation(directory).resolve("usr/servers") : directory;
    }

    /** Makes the server's files equal to those in the jar, also after an interrupted start, or one of another version. */
    void unpack(Path jar) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        Set<Path> wanted = new HashSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            for (ZipEntry entry : Collections.list(zip.entries())) {
                if (entry.getName().startsWith(SERVER) && !entry.isDirectory()) {
                    Path file = directory.resolve(entry.getName());
                    wanted.add(file);
                    if (!isEqual(file, entry, buffer)) {
                        write(zip, entry, file, buffer);
                    }
                    if (!MODIFIED.equals(Files.getLastModifiedTime(file))) {
                        file.toFile().setLastModified(MODIFIED.toMillis()); // a failure only slows the start
                    }
                }
            }
        }
        if (!isOperators) {
            try (Stream<Path> files = Files.walk(directory.resolve(SERVER))) {
                for (Path file : files.filter(Files::isRegularFile)
                        .filter(file -> !wanted.contains(file) && !file.startsWith(directory.resolve(KEY_STORES)))
                        .toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static boolean isEqual(Path file, ZipEntry entry, byte[] buffer) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) != entry.getSize()) {
            return false;
        }
        try (CheckedInputStream in = new CheckedInputStream(Files.newInputStream(file), new CRC32())) {
            copy(in, OutputStream.nullOutputStream(), buffer);
            return in.getChecksum().getValue() == entry.getCrc();
        }
    }

    private static void write(ZipFile zip, ZipEntry entry, Path file, byte[] buffer) throws IOException {
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        try (InputStream in = zip.getInputStream(entry);
                OutputStream out = Files.newOutputStream(file, StandardOpenOption.CREATE_NEW)) {
            copy(in, out, buffer);
        }
    }

    /** With one large buffer for all files: this process keeps the memory that it has used for as long as the node runs. */
    private static void copy(InputStream in, OutputStream out, byte[] buffer) throws IOException {
        for (int count = in.readNBytes(buffer, 0, buffer.length);
                count > 0;
                count = in.readNBytes(buffer, 0, buffer.length)) {
            out.write(buffer, 0, count);
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
