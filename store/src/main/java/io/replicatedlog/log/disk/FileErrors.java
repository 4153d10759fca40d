package io.replicatedlog.log.disk;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.TooManyFilesException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Completes the messages of file system exceptions: a {@link FileSystemException} often has only the path, and the
 * exception of a channel has no path.
 */
final class FileErrors {

    private FileErrors() {}

    /** A file system operation. */
    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** A file system operation without a result. */
    @FunctionalInterface
    interface Action {
        void run() throws IOException;
    }

    /** Runs an operation; an exception is thrown with a complete message. */
    static <T> T explained(Path path, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (IOException e) {
            throw explain(path, e);
        }
    }

    /** As {@link #explained(Path, Call)}. */
    static void explained(Path path, Action action) throws IOException {
        explained(path, () -> {
            action.run();
            return path;
        });
    }

    /**
     * Adds the reason and the file to the message of an exception.
     *
     * @param path used unless the exception itself names a file
     */
    static IOException explain(Path path, IOException e) {
        String file =
                e instanceof FileSystemException named && named.getFile() != null ? named.getFile() : path.toString();
        String what = describe(e);
        if (what.startsWith("Too many open files")) {
            return new TooManyFilesException(file, e);
        }
        if (NoSpaceErrors.isNoSpace(path, what)) {
            String lacking = NoSpaceErrors.isOfInodes(path, e) ? "inodes" : "space";
            return new NoSpaceException("no " + lacking + " left on device: " + file, e);
        }
        return what.contains(file) ? e : new IOException(what + ": " + file, e);
    }

    /** Explains how to give a data directory to the user of this process. */
    static IOException ofAnotherUser(Path directory, AccessDeniedException e) {
        return new IOException(
                explain(directory, e).getMessage() + "; run as the owner of the files, or chown -R " + user() + " "
                        + directory + " (for a container, on the host with the mount's path)",
                e);
    }

    /** Prefers numbers, because a container's user often has no name, or another one on the host. */
    private static String user() {
        Path process = Path.of("/proc/self");
        try {
            return Files.getAttribute(process, "unix:uid") + ":" + Files.getAttribute(process, "unix:gid");
        } catch (IOException | UnsupportedOperationException e) {
            return System.getProperty("user.name");
        }
    }

    private static String describe(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (e instanceof NotDirectoryException || e instanceof FileAlreadyExistsException) {
            return "not a directory";
        }
        String what = e instanceof FileSystemException named ? named.getReason() : e.getMessage();
        if (what == null) {
            return e.getClass().getSimpleName();
        }
        return what.startsWith("Read-only") || what.startsWith("Not a") ? what.toLowerCase(Locale.ROOT) : what;
    }
}
