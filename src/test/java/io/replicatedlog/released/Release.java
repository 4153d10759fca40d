package io.replicatedlog.released;

import java.nio.file.Path;

/** The releases that are recorded in {@code src/test/released}, oldest first. */
public enum Release {
    BEFORE_STREAMS("197f5b3"),
    WITH_STREAMS("67b963b");

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    static Release newest() {
        return values()[values().length - 1];
    }

    public boolean hasStreams() {
        return this != BEFORE_STREAMS;
    }

    /** A file or a folder of this release's recording. */
    public Path file(String name) {
        return Path.of("src", "test", "released", commit, name);
    }

    /** The abbreviated id of the commit. */
    @Override
    public String toString() {
        return commit;
    }
}
