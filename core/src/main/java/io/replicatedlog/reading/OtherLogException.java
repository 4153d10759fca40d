package io.replicatedlog.reading;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.ReplicatedLogException;
import java.util.UUID;

/** A client's offsets are of another log than the present one, which was restored, reverted or replaced. */
public final class OtherLogException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final UUID present;

    public OtherLogException(UUID expected, UUID present) {
        super("This is log " + present + ", not " + expected
                + ": the log was restored or replaced, and its offsets may mean other entries; read it again");
        this.present = present;
    }

    public OtherLogException(LastEntry lost, UUID present) {
        super(
                "The log no longer has the committed entry " + lost
                        + ": the log was replaced by an older state, as after a revert of disks, and its offsets may mean other entries; read it again");
        this.present = present;
    }

    public UUID present() {
        return present;
    }
}
