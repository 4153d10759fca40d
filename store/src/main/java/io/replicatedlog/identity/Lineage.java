package io.replicatedlog.identity;

import static java.util.stream.Collectors.joining;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The ancestors of a log. A restore gives a log a new id, and makes the restored log its parent, as PostgreSQL does with timelines. The
 * lineage of a log id never changes.
 *
 * @param forks the oldest ancestor first; their offsets never fall
 */
public record Lineage(List<Fork> forks) {

    /** Of a log that was never restored, or by a release before 0.12.0. */
    public static final Lineage NONE = new Lineage(List.of());

    private static final int FORK_BYTES = 24;

    /** The log has the same entries as an ancestor below an offset, and none of its later ones. */
    public record Fork(long offset, UUID logId) {

        private static final Pattern TEXT =
                Pattern.compile("([0-9]{1,18})/(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12})");

        /** @throws IllegalArgumentException if the text is not a result of {@link #toString} */
        public static Fork parse(String text) {
            Matcher parts = TEXT.matcher(text.strip());
            if (!parts.matches()) {
                throw new IllegalArgumentException("Not an offset, a slash and the id of a log: " + text);
            }
            return new Fork(Long.parseLong(parts.group(1)), UUID.fromString(parts.group(2)));
        }

        @Override
        public String toString() {
            return offset + "/" + logId;
        }
    }

    /** @throws IllegalArgumentException if an offset is negative, or below the one before it */
    public Lineage {
        forks = List.copyOf(forks);
        long before = 0;
        for (Fork fork : forks) {
            if (fork.offset() < before) {
                throw new IllegalArgumentException("The offsets of forks must not fall: " + forks);
            }
            before = fork.offset();
        }
    }

    /** @throws IllegalArgumentException if the text is not a result of {@link #toString} */
    public static Lineage parse(String text) {
        return text.isBlank()
                ? NONE
                : new Lineage(Stream.of(text.split(",", -1)).map(Fork::parse).toList());
    }

    /**
     * Reads the result of {@link #writeTo}.
     *
     * @throws IllegalArgumentException if the offsets are invalid
     * @throws java.nio.BufferUnderflowException if the bytes end too early
     */
    public static Lineage readFrom(ByteBuffer in) {
        List<Fork> forks = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            forks.add(new Fork(in.getLong(), new UUID(in.getLong(), in.getLong())));
        }
        return new Lineage(forks);
    }

    /** Writes the number of forks as an int32, and then the offset and the id of each as three int64. */
    public ByteBuffer writeTo(ByteBuffer out) {
        out.putInt(forks.size());
        forks.forEach(fork -> out.putLong(fork.offset())
                .putLong(fork.logId().getMostSignificantBits())
                .putLong(fork.logId().getLeastSignificantBits()));
        return out;
    }

    public int sizeInBytes() {
        return Integer.BYTES + FORK_BYTES * forks.size();
    }

    public boolean isEmpty() {
        return forks.isEmpty();
    }

    /**
     * The lineage of a log that is restored from the log with this one.
     *
     * @param end of the restored entries, which may be below earlier forks
     */
    public Lineage forked(UUID parent, long end) {
        return new Lineage(Stream.concat(forks.stream(), Stream.of(new Fork(end, parent)))
                .map(fork -> new Fork(Math.min(fork.offset(), end), fork.logId()))
                .toList());
    }

    /** The offset at which the log left an ancestor; empty for any other log. */
    public OptionalLong forkFrom(UUID ancestor) {
        return forks.stream()
                .filter(fork -> fork.logId().equals(ancestor))
                .mapToLong(Fork::offset)
                .findFirst();
    }

    /**
     * The log in which an entry was first appended.
     *
     * @param own the log with this lineage
     */
    public UUID originOf(long offset, UUID own) {
        return forks.stream()
                .filter(fork -> offset < fork.offset())
                .map(Fork::logId)
                .findFirst()
                .orElse(own);
    }

    /**
     * The offset below which two logs have the same entries: {@link Long#MAX_VALUE} for one log, and empty for unrelated ones.
     *
     * @param own the log with this lineage
     */
    public OptionalLong sharedWith(UUID own, Lineage theirs, UUID other) {
        Lineage ours = forked(own, Long.MAX_VALUE);
        return theirs.forked(other, Long.MAX_VALUE).forks.stream()
                .flatMapToLong(
                        fork -> ours.forkFrom(fork.logId()).stream().map(offset -> Math.min(offset, fork.offset())))
                .max();
    }

    /** The forks with commas between them. */
    @Override
    public String toString() {
        return forks.stream().map(Fork::toString).collect(joining(","));
    }
}
