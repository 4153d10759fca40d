package io.replicatedlog.cli.setup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;

import io.replicatedlog.log.disk.PosixFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Writes files that only their owner can read. Each change is one rename, so an interruption leaves at most a hidden draft. */
final class PrivateFiles {

    private static final String DRAFT = ".init-draft-";

    private PrivateFiles() {}

    /**
     * Creates a directory with all its files, or nothing.
     *
     * @param files the content for each relative path
     */
    static void create(Path directory, Map<String, String> files) throws IOException {
        requireNew(directory);
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(parent)) {
            Files.createDirectories(parent);
        }
        Path draft = Files.createTempDirectory(parent, DRAFT);
        try {
            for (Map.Entry<String, String> file : files.entrySet()) {
                Path path = draft.resolve(file.getKey());
                PosixFiles.createPrivateDirectory(path.getParent());
                write(path, file.getValue());
                PosixFiles.forceDirectory(path.getParent());
            }
            PosixFiles.forceDirectory(draft);
            requireNew(directory);
            Files.move(draft, directory);
            PosixFiles.forceDirectory(parent);
        } finally {
            delete(draft);
        }
    }

    private static void requireNew(Path directory) throws IOException {
        if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(directory + " exists; nothing was changed");
        }
    }

    /** The file keeps its permissions, which may let the user of a container read it. */
    static void replace(Path file, String content) throws IOException {
        Path draft = file.resolveSibling(DRAFT + UUID.randomUUID());
        try {
            write(draft, content);
            if (PosixFiles.isPosix(file)) {
                PosixFileAttributes earlier = Files.readAttributes(file, PosixFileAttributes.class);
                PosixFileAttributeView view = Files.getFileAttributeView(draft, PosixFileAttributeView.class);
                view.setOwner(earlier.owner());
                view.setGroup(earlier.group());
                view.setPermissions(earlier.permissions());
            }
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            PosixFiles.forceDirectory(file.toAbsolutePath().getParent());
        } finally {
            delete(draft);
        }
    }

    /** The drafts in a directory, by name; none if it cannot be listed. */
    static Stream<Path> draftsIn(Path directory) {
        String[] names = directory.toFile().list((parent, name) -> name.startsWith(DRAFT));
        return Stream.ofNullable(names).flatMap(Stream::of).sorted().map(directory::resolve);
    }

    private static void write(Path file, String content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, Set.of(CREATE_NEW, WRITE), PosixFiles.ownerOnly(file))) {
            Channels.newOutputStream(channel).write(content.getBytes(UTF_8));
            channel.force(true);
        }
    }

    private static void delete(Path draft) throws IOException {
        if (Files.exists(draft)) {
            try (Stream<Path> files = Files.walk(draft)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }
}
