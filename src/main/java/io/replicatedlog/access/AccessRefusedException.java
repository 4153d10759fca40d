package io.replicatedlog.access;

import java.util.Locale;
import java.util.Optional;

/** The refusal of a request because of its token. The message is for the client, and quotes nothing from the token. */
public final class AccessRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The kinds of refusals, as the metric counts them. */
    public enum Reason {
        MISSING_TOKEN,
        EXPIRED_TOKEN,
        INVALID_TOKEN,
        REVOKED_TOKEN,
        MISSING_ROLE,

        /** The token may be valid: the client should send the request again. */
        KEYS_UNAVAILABLE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private final Reason reason;

    private final transient Caller caller;

    public AccessRefusedException(Reason reason, String message) {
        this(reason, message, null);
    }

    /** @param caller of a token whose signature is valid */
    public AccessRefusedException(Reason reason, String message, Caller caller) {
        super(message, null, false, false);
        this.reason = reason;
        this.caller = caller;
    }

    /** Empty unless the token's signature is valid. */
    public Optional<Caller> caller() {
        return Optional.ofNullable(caller);
    }

    public Reason reason() {
        return reason;
    }
}
