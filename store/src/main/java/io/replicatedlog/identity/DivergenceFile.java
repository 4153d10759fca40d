package io.replicatedlog.identity;

import io.replicatedlog.log.disk.Disk;
import java.io.IOException;
import java.util.Optional;

/**
 * The file in which a node notes that it has committed entries that its primary lacks. It is a {@link CheckedText} with the cause, and
 * blank once the divergence has ended.
 */
public final class DivergenceFile {

    public static final String NAME = "diverged";

    private DivergenceFile() {}

    /** The cause in the directory of a stopped node; empty unless the node has diverged. */
    public static Optional<String> read(Disk disk) throws IOException {
        return disk.read(NAME).flatMap(CheckedText::decode).flatMap(DivergenceFile::parse);
    }

    /** The cause in the file's text; empty if the divergence has ended. */
    public static Optional<String> parse(String text) {
        return Optional.of(text.strip()).filter(cause -> !cause.isEmpty());
    }

    /** The inverse of {@link #parse}. */
    public static String format(Optional<String> cause) {
        return cause.orElse("") + "\n";
    }
}
