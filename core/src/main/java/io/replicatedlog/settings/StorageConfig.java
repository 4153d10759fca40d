package io.replicatedlog.settings;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The storage settings of this node.
 *
 * @param directory of the files; empty for a log in memory
 * @param maxLogBytes of a log in memory
 * @param segmentBytes the approximate size of one file
 * @param reserveBytes how much free space must remain on the disk
 * @param diskTimeoutMs how long a call to the disk may take before this node reports itself as not alive, in
 *     milliseconds
 */
public record StorageConfig(
        Optional<Path> directory,
        long maxLogBytes,
        int segmentBytes,
        long reserveBytes,
        int diskTimeoutMs,
        RuleSettings rules,
        Scrub scrub,
        Erase erase) {

    /**
     * The settings of erasing.
     *
     * @param periodMs the shortest time from one rewrite of files for erasures to the next
     * @param bytesPerSecond the highest rate of a rewrite
     */
    public record Erase(long periodMs, long bytesPerSecond) {}

    /**
     * The settings of the regular check of stored files for damage.
     *
     * @param periodMs from the end of one check to the next, in milliseconds; 0 for a single check after the start
     * @param bytesPerSecond the highest read rate
     */
    public record Scrub(long periodMs, long bytesPerSecond) {}
}
