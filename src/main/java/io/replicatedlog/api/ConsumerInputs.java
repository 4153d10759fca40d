package io.replicatedlog.api;

import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.syntax.StreamPattern;

/** Checks a token's rights to the streams that a consumer reads. */
public final class ConsumerInputs {

    private ConsumerInputs() {}

    /**
     * The server searches the streams of a position, and reports their lag and losses. So a tenant that could name any streams there
     * could discover those of others, prefix by prefix. An unlimited writer, such as an import, may name any.
     */
    public static void requireChoice(Permit permit, String streams) {
        if (!permit.rights().has(Rights.WRITER)) {
            requireRead(permit, streams);
        }
    }

    /** @param streams a valid name, or a prefix with {@code *} */
    public static void requireRead(Permit permit, String streams) {
        StreamPattern pattern = StreamPattern.of(streams);
        if (pattern.isPrefix()) {
            permit.requireReadOfPrefix(pattern.start());
        } else {
            permit.requireRead(pattern.start());
        }
    }
}
