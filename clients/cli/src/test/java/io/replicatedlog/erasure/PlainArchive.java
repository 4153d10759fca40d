package io.replicatedlog.erasure;

/** The model of an archive in {@link ErasureModelTest}. */
final class PlainArchive {

    /** Of its directory. */
    String name;

    long start;
    long end;

    /** The time of the last entry. */
    long lastMs;

    /** The age of the last {@code backup --keep}; {@code Long.MAX_VALUE} for ever. */
    long keptHours;

    /** An archive before its first backup. */
    PlainArchive(String name, long start) {
        this.name = name;
        this.start = start;
        this.end = start;
    }
}
