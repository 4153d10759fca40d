package io.replicatedlog.access;

import io.replicatedlog.access.AccessRefusedException.Reason;
import io.replicatedlog.settings.RoleSettings;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.Clock;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The rights of one request, valid until its answer has ended. Each {@code require} method throws an
 * {@link AccessRefusedException} that names the missing role. Thread-safe.
 *
 * @param report counts and logs a refusal
 */
public record Permit(Caller caller, Revocations revocations, Consumer<AccessRefusedException> report) {

    /** The permit of every request without client authentication. */
    public static final Permit OPEN = new Permit(
            new Caller("", Set.of(), RoleSettings.GROUPS, Rights.ALL, "", Long.MAX_VALUE),
            Revocations.NONE,
            refusal -> {});

    private static final long FOR_EVER_MS = TimeUnit.DAYS.toMillis(36_500);

    /** Neither a name nor a client's key has this character. */
    private static final char PRIVATE = '\u001f';

    public Rights rights() {
        return caller.rights();
    }

    public void require(boolean isAllowed, String role) {
        if (!isAllowed) {
            throw refusal(
                    Reason.MISSING_ROLE,
                    "The token lacks the role " + role
                            + (RoleSettings.GROUPS.equals(caller.rolesClaim())
                                    ? ""
                                    : "; only its claim " + caller.rolesClaim()
                                            + " counts (replicatedlog.roles-claim)"));
        }
    }

    public void requireRead(String stream) {
        if (!rights().reads(stream)) {
            require(false, role(Rights.READER, stream));
        }
    }

    /** @param prefix of valid characters */
    public void requireReadOfPrefix(String prefix) {
        rights().unreadable(prefix)
                .ifPresent(start -> require(
                        false, role(Rights.READER, StreamPattern.ofPrefix(start).toString())));
    }

    /** @param stream empty for a message without one */
    public void requireWrite(String stream) {
        if (!rights().writes(stream)) {
            require(false, role(Rights.WRITER, stream));
        }
    }

    /** @param streams a name, or a prefix with {@code *} */
    public void requireErase(String streams) {
        require(rights().erases(streams), Rights.ERASER + ':' + streams);
    }

    /** @param stream empty for a condition on the whole log */
    public void requireCondition(String stream) {
        if (!rights().expects(stream)) {
            require(false, role(Rights.READER, stream));
        }
    }

    private static String role(String kind, String streams) {
        String role = streams.isEmpty() ? kind : kind + ':' + streams;
        boolean isOfConsumer = streams.matches("(consumer|failed):[^*]+");
        return isOfConsumer ? Rights.CONSUMER + streams.substring(streams.indexOf(':')) + ", or " + role : role;
    }

    public boolean isRevoked() {
        return revocations.has(caller);
    }

    public void requireUnrevoked() {
        if (isRevoked()) {
            throw refusal(Reason.REVOKED_TOKEN, "The token is revoked");
        }
    }

    private AccessRefusedException refusal(Reason reason, String message) {
        AccessRefusedException refusal = new AccessRefusedException(reason, message, caller);
        report.accept(refusal);
        return refusal;
    }

    /** The idempotency key as the log stores it. The keys of a token that writes only some streams are private to its name. */
    public String storedKey(String key) {
        return key.isEmpty() || rights().has(Rights.WRITER) ? key : PRIVATE + caller.name() + PRIVATE + key;
    }

    /**
     * The remaining validity of the token, which limits a wait for entries; at most a century.
     *
     * @throws AccessRefusedException if the token has expired. Other requests tolerate that for some minutes, because clocks differ, but a
     *     client that may not wait would poll at full speed
     */
    public long leftMs() {
        long leftMs = Math.min(FOR_EVER_MS, caller.expiresMs() - Clock.SYSTEM.wallClockMs());
        if (leftMs <= 0) {
            throw refusal(
                    Reason.EXPIRED_TOKEN,
                    "The token expired at " + Instant.ofEpochMilli(caller.expiresMs())
                            + "; wait for entries with a new one");
        }
        return leftMs;
    }
}
