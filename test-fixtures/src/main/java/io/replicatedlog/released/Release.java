package io.replicatedlog.released;

import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The releases that are recorded in {@code system-tests/released}, oldest first. Each has its stored data there, but only the
 * {@linkplain #last last one} has programs, lists and calls.
 */
public enum Release {
    BEFORE_STREAMS("197f5b3", "0.1.0"),
    WITH_STREAMS("67b963b", "0.2.0"),
    WITH_CONSUMERS("0b6fb25", "0.3.0"),
    WITH_ERASURES("2b20664", "0.4.0"),
    WITH_PACKAGES("baf8c3c", "0.5.0"),
    WITH_TABLES("f84037f", "0.6.0"),
    WITH_FRAMEWORKS("6a71028", "0.7.0"),
    WITH_INBOX("b529668", "0.8.0"),
    WITH_FORMER_IDS("6fa5578", "0.9.0"),
    WITH_OVERLAPPING_BATCHES("ecd260fa", "0.10.0"),
    WITH_SUMMARIES("4ad363c5", "0.11.0");

    /** The gate starts nodes for a fixed number of releases, so a new recording adds no start. */
    public static final boolean IS_GATE = Boolean.getBoolean("releases.fixed");

    private final String commit;
    private final String version;

    Release(String commit, String version) {
        this.commit = commit;
        this.version = version;
    }

    public static Release last() {
        return values()[values().length - 1];
    }

    /** This release and all later ones. */
    public Stream<Release> andLater() {
        return Stream.of(values()).skip(ordinal());
    }

    /** The releases whose data a test opens on real nodes: all from this one on, or only the last one in the gate. */
    public Stream<Release> andLaterOnNodes() {
        return IS_GATE ? Stream.of(last()) : andLater();
    }

    String version() {
        return version;
    }

    /** Returns whether {@code -Dreleased.write} names this release, which is right only for its own source code. */
    public boolean isBeingRecorded() {
        return commit.equals(System.getProperty("released.write"));
    }

    /** Returns whether the recording has a record of a trim, an archive with an age, and a position with lists. */
    public boolean hasGuardsAndLists() {
        return compareTo(WITH_TABLES) >= 0;
    }

    /** Returns whether the recorded outbox is pinned, and bookmarks and tables name their last entry. */
    public boolean hasPinsAndLastEntries() {
        return compareTo(WITH_FRAMEWORKS) >= 0;
    }

    public boolean hasInbox() {
        return compareTo(WITH_INBOX) >= 0;
    }

    /** Returns whether the recording has events with {@code formerEventIds}, and a catch-up that names its database. */
    public boolean hasFormerIdsAndNamedCatchUps() {
        return compareTo(WITH_FORMER_IDS) >= 0;
    }

    public boolean hasStreams() {
        return this != BEFORE_STREAMS;
    }

    /** The absolute path of a file or a folder of this release's recording. */
    public Path file(String name) {
        return Recording.file(commit, name);
    }

    /** The abbreviated id of the commit. */
    @Override
    public String toString() {
        return commit;
    }
}
