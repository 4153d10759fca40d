package io.replicatedlog.reading;

import io.replicatedlog.log.ReplicatedLogException;
import java.util.UUID;

/** A client has reached another log than the one that it uses, and must ask another node. */
public final class WrongLogException extends ReplicatedLogException {

    private static final long serialVersionUID = 1L;

    private WrongLogException(String message) {
        super(message);
    }

    static WrongLogException ofAncestor(UUID present, UUID descendant) {
        return new WrongLogException("This is log " + present + ", from which your log " + descendant
                + " was restored; use the nodes of that one");
    }

    public static WrongLogException ofUnknown(UUID present, UUID known) {
        return new WrongLogException(
                "This is log " + present + ", which is neither your log " + known + " nor restored from it");
    }
}
