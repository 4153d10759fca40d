package io.replicatedlog.released;

import java.nio.file.Path;
import java.util.stream.Stream;

/** The releases that are recorded in {@code system-tests/released}, oldest first. */
public enum Release {
    BEFORE_STREAMS("197f5b3"),
    WITH_STREAMS("67b963b"),
    WITH_CONSUMERS("0b6fb25"),
    WITH_ERASURES("2b20664"),
    WITH_PACKAGES("baf8c3c"),
    WITH_TABLES("f84037f"),
    WITH_FRAMEWORKS("6a71028"),
    WITH_INBOX("b529668"),
    WITH_FORMER_IDS("6fa5578");

    /** The gate starts nodes for a fixed number of releases, so a new recording adds no start. */
    public static final boolean IS_GATE = Boolean.getBoolean("releases.fixed");

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    public static Release last() {
        return values()[values().length - 1];
    }

    /** This release and all later ones. */
    public Stream<Release> andLater() {
        return Stream.of(values()).skip(ordinal());
    }

    /** The releases that a test runs on real nodes: all from this one on, or only the last one in the gate. */
    public Stream<Release> andLaterOnNodes() {
        return IS_GATE ? Stream.of(last()) : andLater();
    }

    public boolean hasChannels() {
        return compareTo(WITH_PACKAGES) >= 0;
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

    /** Returns whether the release writes records of version 2, and keeps its index of streams in RocksDB. */
    public boolean hasRecordsOfVersion2() {
        return compareTo(WITH_CONSUMERS) >= 0;
    }

    /** The version of the identity file, which stands for that of the records. */
    public int identityVersion() {
        return compareTo(WITH_ERASURES) >= 0 ? 7 : hasRecordsOfVersion2() ? 6 : 5;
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
