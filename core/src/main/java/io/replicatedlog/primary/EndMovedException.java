package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;
import java.util.Set;

/** The log does not end where the client expected; nothing was stored. */
public final class EndMovedException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private final long end;

    EndMovedException(Set<Long> expected, long end) {
        super("The log ends at " + end
                + (expected.size() == 1 ? ", not at " + expected.iterator().next() : "")
                + "; read what was appended, and decide again");
        this.end = end;
    }

    public long end() {
        return end;
    }
}
