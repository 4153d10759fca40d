package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;

/** The primary stored a change of the members, then lost its epoch. The next primary may keep or undo the change. */
public final class MembersInDoubtException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    public MembersInDoubtException() {
        super(
                "The primary stepped down during the change of the members, which may or may not hold; repeat the request");
    }
}
