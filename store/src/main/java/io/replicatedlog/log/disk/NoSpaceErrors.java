package io.replicatedlog.log.disk;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Distinguishes a full disk from other failures. Java only offers the operating system's message, which is in the
 * language of the user who started the process; a write to {@code /dev/full} returns that message.
 */
final class NoSpaceErrors {

    private static final Path ALWAYS_FULL = Path.of("/dev/full");

    /** Less than the smallest allocation of any file system. */
    private static final long NO_BYTES = 512;

    /** Enough for a directory to grow by one name. */
    private static final long AMPLE_BYTES = 1 << 20;

    /** Empty if the device does not exist, or could not be opened. */
    private static final String TEXT = textOf(ALWAYS_FULL);

    private NoSpaceErrors() {}

    /**
     * Returns whether this is the system's message for a full disk.
     *
     * @param path of the file that could not be written
     */
    static boolean isNoSpace(Path path, String text) {
        return text.equals(TEXT)
                || text.startsWith("No space left")
                || text.startsWith("Disk quota exceeded")
                || TEXT.isEmpty()
                        && usableBytes(path).filter(bytes -> bytes < NO_BYTES).isPresent();
    }

    /** Returns whether a failure for lack of space has come from a new name on a disk with free bytes. */
    static boolean isOfInodes(Path path, IOException noSpace) {
        return noSpace instanceof FileSystemException
                && usableBytes(path).filter(bytes -> bytes > AMPLE_BYTES).isPresent();
    }

    /** The message of a failed write to this device. */
    static String textOf(Path device) {
        if (!Files.isWritable(device)) {
            return "";
        }
        try (FileChannel full = FileChannel.open(device, WRITE)) {
            full.write(ByteBuffer.allocate(1));
            return "";
        } catch (FileSystemException notOpened) {
            return "";
        } catch (IOException e) {
            return e.getMessage() == null ? "" : e.getMessage();
        }
    }

    private static Optional<Long> usableBytes(Path path) {
        try {
            Path directory = path.toAbsolutePath().getParent();
            return directory == null
                    ? Optional.empty()
                    : Optional.of(Files.getFileStore(directory).getUsableSpace());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
