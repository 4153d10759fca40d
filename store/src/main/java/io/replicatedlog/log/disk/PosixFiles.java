package io.replicatedlog.log.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

/** Permissions, owners and durable directories. Windows has none of these in this form, so each step is left out there. */
public final class PosixFiles {

    private PosixFiles() {}

    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** The attributes of a new file that only its owner can read. */
    public static FileAttribute<?>[] ownerOnly(Path file) {
        return attributes(file, "rw-------");
    }

    /** Leaves an existing directory as it is. */
    public static void createPrivateDirectory(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory.toAbsolutePath().getParent());
            Files.createDirectories(directory, attributes(directory, "rwx------"));
        }
    }

    private static FileAttribute<?>[] attributes(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /** Makes the names in a directory durable. */
    public static void forceDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (FileChannel entries = FileChannel.open(directory)) {
                entries.force(true);
            }
        }
    }

    /** Gives the files of root in a directory to the owner of the directory, whose service could not read them after {@code sudo}. */
    public static void giveFilesToOwnerOf(Path directory) throws IOException {
        if (!isPosix(directory)) {
            return;
        }
        PosixFileAttributes owner = Files.readAttributes(directory, PosixFileAttributes.class);
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(one -> Files.isRegularFile(one, NOFOLLOW_LINKS))
                    .toList()) {
                PosixFileAttributeView view =
                        Files.getFileAttributeView(file, PosixFileAttributeView.class, NOFOLLOW_LINKS);
                if (view.getOwner().getName().equals("root") && !view.getOwner().equals(owner.owner())) {
                    view.setOwner(owner.owner());
                    view.setGroup(owner.group());
                }
            }
        } catch (FileSystemException e) {
            // Only root may change an owner, and not on every file system. The files are complete nevertheless.
        }
    }
}
