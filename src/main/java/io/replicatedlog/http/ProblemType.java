package io.replicatedlog.http;

import io.replicatedlog.http.Problem.Appended;
import java.util.Locale;

/** The types of error that the API reports. Programs switch on {@link #uri}, whose meaning never changes. */
public enum ProblemType {
    BAD_REQUEST(400, "The request is malformed"),
    INVALID_MESSAGE(400, "The message is missing or invalid"),
    INVALID_WRITE_CONCERN(400, "The write concern w is invalid"),
    INVALID_STREAM(400, "The stream is invalid"),
    INVALID_CONDITION(400, "An Idempotency or If-Match header is invalid"),
    INVALID_TIMEOUT(400, "timeoutMs is invalid"),
    UNAUTHORIZED(401, "Authentication is missing or invalid"),
    FORBIDDEN(403, "Permission denied"),
    NOT_FOUND(404, "Not found"),
    NO_SUCH_CONSUMER(404, "The consumer has no position"),
    METHOD_NOT_ALLOWED(405, "The path does not support this method"),
    TOO_SLOW(408, "The body arrives too slowly"),
    FOREIGN_LOG(409, "The secondary follows a different log"),
    FENCED(409, "The caller's epoch is stale"),
    DIVERGED(409, "The logs have diverged"),
    MISMATCH(409, "The preceding entry does not match"),
    NOT_A_MEMBER(409, "The caller is not a member"),
    MEMBERS_CHANGED(409, "The caller knows an older list of the members"),
    MEMBERS_UNCHANGED(409, "The members cannot be changed now"),
    LED(409, "The node hears from a primary"),
    FURTHER(409, "The node's own log goes further"),
    CANNOT_LEAD(409, "The node cannot lead now"),
    BEYOND_COMMITTED(409, "The log is not committed that far"),
    CANNOT_TRIM(409, "The entries must not be trimmed"),
    CANNOT_ERASE(409, "The erasure is not possible"),
    CANNOT_CHANGE_RULES(409, "The rules cannot be changed in this way"),
    CANNOT_CHANGE_SITE(409, "The sites cannot be changed in this way"),
    NOTHING_TO_ERASE(409, "The selection has no message"),
    CANNOT_CHANGE_CONSUMER(409, "The consumer cannot be changed in this way"),
    KEY_FORGOTTEN(409, "The Idempotency-Key may have been forgotten"),
    TOO_MANY_STREAMS(409, "Too many streams"),
    LOG_REPLACED(409, "The log is another one than expected"),
    TRIMMED(410, "The entries have been trimmed"),
    END_MOVED(412, "The log or the stream has a different end offset"),
    TOO_LARGE(413, "The message or the request is too large"),
    UNSUPPORTED_MEDIA_TYPE(415, "The media type of the body is not supported"),
    WRONG_LOG(421, "The node has another log than the client uses"),
    KEY_REUSED(422, "The Idempotency-Key belongs to a different append"),
    SKIPPED(424, "An earlier append of the request must be repeated first"),
    TOO_MANY_WAITING(429, "Too many appends are waiting"),
    TOO_MANY_READERS(429, "Too many readers are waiting"),
    INTERNAL(500, "Internal error"),
    OVERLOADED(503, "The node is overloaded"),
    STORAGE_FAILED(503, "The storage has failed"),
    READ_ONLY(503, "The log is read-only"),
    STOPPING(503, "The node is shutting down"),
    NOT_READY(503, "The node is not ready for clients"),
    PRIMARY_UNKNOWN(503, "The primary is unknown"),
    STANDBY(503, "The primary is at another site"),
    OUTCOME_UNKNOWN(503, "The outcome of the append is unknown"),
    LOG_FULL(507, "The log is full"),
    OTHER(0, "The request was refused");

    private final int status;
    private final String title;

    ProblemType(int status, String title) {
        this.status = status;
        this.title = title;
    }

    /** The HTTP status; 0 for {@link #OTHER}, which is used with any status. */
    public int status() {
        return status;
    }

    public String title() {
        return title;
    }

    /** The default outcome for the messages of the request. */
    public Appended appended() {
        return switch (this) {
            case OUTCOME_UNKNOWN, KEY_FORGOTTEN, INTERNAL -> Appended.UNKNOWN;
            default -> Appended.NO;
        };
    }

    /** The {@code type} of the problem document. */
    public String uri() {
        return "urn:replicated-log:problem:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
