package io.replicatedlog.reading;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.ReplicatedLogException;
import java.io.Serializable;
import java.util.Optional;
import java.util.UUID;

/** A client's offsets are of another log than the present one, which was restored, reverted or replaced. */
public final class OtherLogException extends ReplicatedLogException {

    private static final long serialVersionUID = 1L;

    private final UUID present;

    /** {@code null} if unknown. */
    private final Lost lost;

    /** The offsets of the client's entries that the log lacks. It has all earlier ones. */
    public record Lost(long from, long before) implements Serializable {

        private String advice() {
            return "your entries from offset " + from + " to before " + before
                    + " are lost; discard them, and read from " + from;
        }
    }

    public OtherLogException(UUID expected, UUID present) {
        this(
                "This is log " + present + ", not " + expected
                        + ": the log was restored or replaced, and its offsets may mean other entries; read it again",
                present,
                null);
    }

    private OtherLogException(String message, UUID present, Lost lost) {
        super(message);
        this.present = present;
        this.lost = lost;
    }

    static OtherLogException afterRestore(long fork, Place place, UUID present) {
        Lost lost = new Lost(fork, place.end());
        return new OtherLogException(
                "This is log " + present + ", not " + place.logId() + ": the log was restored, and " + lost.advice(),
                present,
                lost);
    }

    /** @param fork the offset of the first lost entry; empty if unknown */
    public static OtherLogException afterRollback(Optional<Long> fork, LastEntry last, UUID present) {
        Optional<Lost> lost = fork.map(from -> new Lost(from, last.offset() + 1));
        return new OtherLogException(
                "The log no longer has the committed entry " + last
                        + ": the log was replaced by an older state, as after a revert of disks, and "
                        + lost.map(Lost::advice).orElse("its offsets may mean other entries; read it again"),
                present,
                lost.orElse(null));
    }

    public UUID present() {
        return present;
    }

    /** Empty if any entry may differ. */
    public Optional<Lost> lost() {
        return Optional.ofNullable(lost);
    }
}
