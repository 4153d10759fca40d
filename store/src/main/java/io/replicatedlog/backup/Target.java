package io.replicatedlog.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** The kinds of places to which a backup is written. */
public enum Target {
    /** {@code -}, or another name of standard output, such as {@code /dev/stdout}. */
    STANDARD_OUTPUT,
    /** A named pipe, or {@code /dev/null}. */
    PIPE,
    /** A regular or missing file. */
    FILE;

    private static final int TYPE_BITS = 0xF000;
    private static final int TYPE_PIPE = 0x1000;

    /** @throws IOException for a place that a backup would destroy, such as a disk, or that its report would spoil */
    public static Target of(String file) throws IOException {
        if (file.equals(Backups.STANDARD)) {
            return STANDARD_OUTPUT;
        }
        Path path = FileNames.path(file);
        if (isSame(path, "/dev/stdout")) {
            if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(file + " is also standard output; remove the redirection, or name the file -");
            }
            return STANDARD_OUTPUT;
        }
        if (Files.isDirectory(path)) {
            throw new IOException(file + " is a folder; name a file in it");
        }
        if (!Files.exists(path) || Files.isRegularFile(path)) {
            return FILE;
        }
        if (isSame(path, "/dev/null") || isPipe(path)) {
            return PIPE;
        }
        throw new IOException(
                file + " is neither a file nor a pipe; to write to a device, name the file - and redirect it");
    }

    /** Returns whether a line on standard error would end up in the backup, as after {@code 2>&1}. */
    boolean receivesErrors() {
        Path errors = Path.of("/dev/stderr");
        return this == STANDARD_OUTPUT && isSame(errors, "/dev/stdout") && !isSame(errors, "/dev/null");
    }

    /** Returns whether what is written to this name goes nowhere. */
    static boolean isDiscarded(String file) {
        return isSame(Path.of(file.equals(Backups.STANDARD) ? "/dev/stdout" : file), "/dev/null");
    }

    private static boolean isSame(Path path, String other) {
        try {
            return Files.isSameFile(path, Path.of(other));
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean isPipe(Path path) throws IOException {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix")
                && ((Integer) Files.getAttribute(path, "unix:mode") & TYPE_BITS) == TYPE_PIPE;
    }
}
