package io.replicatedlog.primary;

import io.replicatedlog.log.ReplicatedLogException;

/**
 * The primary stored a change, then stopped, lost its epoch or replaced its log. The next primary may keep or undo the
 * change. This is no refusal: the client must not assume that nothing has changed.
 */
public final class InDoubtException extends ReplicatedLogException {
    private static final long serialVersionUID = 1L;

    private InDoubtException(String message) {
        super(message);
    }

    /** @param why for clients, a sentence without its full stop */
    public static InDoubtException ofAppend(String why) {
        return new InDoubtException(
                why + "; send it again if it has an Idempotency-Key, otherwise a repeat may store it twice");
    }

    public static InDoubtException ofTrim(long start) {
        return new InDoubtException("The primary has trimmed its log up to offset " + start
                + ", but a majority has not answered since; repeat the trim");
    }

    public static InDoubtException ofPartialTrim(long start) {
        return new InDoubtException("The log starts at offset " + start
                + ", because a majority has not stored a copy of its rules yet; repeat the trim");
    }

    public static InDoubtException ofRules(long offset) {
        return new InDoubtException("A majority has not stored the change of the rules at offset " + offset
                + " in time; it may still take effect, and can be repeated");
    }

    /** @param state why the command has not finished */
    public static InDoubtException ofSite(String state) {
        return new InDoubtException("The command has not finished, and may still take effect; repeat it. " + state);
    }

    public static InDoubtException ofMembers() {
        return new InDoubtException(
                "The primary stepped down during the change of the members, which may or may not hold; repeat the request");
    }

    public static InDoubtException ofTransfer(Object successor) {
        return new InDoubtException("The primary has asked " + successor
                + " to take over, and cannot tell whether that has happened; repeat the request");
    }

    public static InDoubtException ofConsumer(String name) {
        return new InDoubtException("A majority has not stored the change of consumer " + name
                + " in time; it may still take effect, so look at the consumer before you repeat it");
    }

    public static InDoubtException ofErasure(long offset) {
        return new InDoubtException("A majority has not stored the erasure at offset " + offset
                + " in time; it may still take effect, and can be repeated");
    }
}
