package io.replicatedlog.erasure;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.Append;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.TimeRange;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.RequestRefusedException.Reason;
import io.replicatedlog.streams.NamedStreams;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Appends erasures at the primary. Each method may wait for the disk, and throws a {@link RequestRefusedException} if the
 * erasure would erase nothing. Thread-safe.
 */
public final class ErasureRequests {

    /** The longest wait for a majority. It is shorter than the time-out of a node that forwards the request. */
    private static final int TIMEOUT_MS = 5_000;

    private static final String ERASE_TRIMMED =
            "To erase trimmed messages from an archive, add --trimmed, or \"trimmed\":true";

    private final ShownRecords shown;
    private final Selections selections;
    private final AppendIntake intake;

    /**
     * The parts of an erasure beside its selection.
     *
     * @param reason empty for none
     * @param writer empty for none
     */
    public record Cause(String reason, String writer) {}

    /** A committed erasure, with its own offset and time. */
    public record Committed(Erasure erasure, long offset, long timestamp) {}

    public ErasureRequests(ShownRecords shown, NamedStreams streams, AppendIntake intake) {
        this.shown = shown;
        this.selections = new Selections(shown.log(), streams);
        this.intake = intake;
    }

    /**
     * Erases the entries that streams have so far.
     *
     * @param streams a valid {@link Erasure#streams}
     * @param until only entries that were appended before this time
     */
    public CompletionStage<Committed> eraseStreams(String streams, Optional<Instant> until, Cause cause) {
        UUID logId = logId();
        Log log = shown.log();
        long before = until.map(time -> new TimeRange(Long.MIN_VALUE, time.toEpochMilli()).until(log, log.end()))
                .orElseGet(log::end);
        Erasure erasure = new Erasure(streams, before);
        if (!selections.hasMessage(erasure, 0)) {
            throw new RequestRefusedException(
                    Reason.NOTHING_TO_ERASE,
                    selections.lacksStreams(erasure)
                            ? "The log has no stream " + streams + ": check the name" + ifTrimmed()
                            : "No message of " + streams
                                    + until.map(time -> " from before " + time + " is left, or there never was one")
                                            .orElse(" is left: all are erased or trimmed" + ifTrimmed()));
        }
        return append(erasure, until.map(time -> ",\"until\":\"" + time + '"').orElse(""), cause, logId);
    }

    /**
     * As {@link #eraseStreams}, but also if only backups may have the messages. They apply the erasure once they have it.
     *
     * @param streams a valid {@link Erasure#streams}
     */
    public CompletionStage<Committed> eraseTrimmedStreams(String streams, Cause cause) {
        return shown.log().start() == 0
                ? eraseStreams(streams, Optional.empty(), cause)
                : append(new Erasure(streams, shown.log().end()), "", cause, logId());
    }

    /** As {@link #eraseEntry}, but also if only backups may have the message. */
    public CompletionStage<Committed> eraseTrimmedEntry(long offset, Cause cause) {
        return offset < shown.log().start()
                ? append(Erasure.ofEntry(offset), "", cause, logId())
                : eraseEntry(offset, cause);
    }

    private String ifTrimmed() {
        return shown.log().start() == 0 ? "" : ". " + ERASE_TRIMMED;
    }

    /** @throws io.replicatedlog.log.TrimmedException if the entry is trimmed */
    public CompletionStage<Committed> eraseEntry(long offset, Cause cause) {
        UUID logId = logId();
        long committed = shown.readers().end(ReadLevel.COMMITTED);
        if (offset >= committed) {
            throw RequestRefusedException.notCommitted(committed, "erase the entry at offset " + offset);
        }
        Entry.Kind kind = shown.one(offset, ReadLevel.COMMITTED).kindAt(offset);
        if (kind == Entry.Kind.ERASURE) {
            throw new RequestRefusedException(
                    Reason.CANNOT_ERASE,
                    "The entry at offset " + offset + " is an erasure, and erasures cannot be erased");
        }
        if (kind == Entry.Kind.ERASED) {
            throw new RequestRefusedException(
                    Reason.NOTHING_TO_ERASE, "The entry at offset " + offset + " is erased already");
        }
        return append(Erasure.ofEntry(offset), "", cause, logId);
    }

    /**
     * Appends an erasure of expiry.
     *
     * @param from no message of these streams is below this offset
     * @return empty if there is nothing to erase
     */
    Optional<CompletionStage<Committed>> expire(Erasure erasure, long from, String reason) {
        UUID logId = logId();
        return selections.hasMessage(erasure, from)
                ? Optional.of(append(erasure, "", new Cause(reason, ""), logId))
                : Optional.empty();
    }

    /** Only an established primary knows all committed entries. */
    private UUID logId() {
        return intake.primary()
                .logId()
                .filter(any -> intake.primary().isEstablished())
                .orElseThrow(() -> new RequestRefusedException(
                        Reason.READ_ONLY, "The primary is recovering; try again in a moment"));
    }

    private CompletionStage<Committed> append(Erasure erasure, String members, Cause cause, UUID logId) {
        String reason = cause.reason().isEmpty()
                ? ""
                : ",\"reason\":\"" + new String(JsonStringEncoder.getInstance().quoteAsString(cause.reason())) + '"';
        int nodes = intake.primary().members().map(all -> all.list().size()).orElse(1);
        Append append = Append.ofErasure(erasure.message(members + reason), cause.writer(), logId, nodes);
        Append.Accepted accepted = intake.append(append, OptionalInt.of(TIMEOUT_MS));
        return accepted.outcome().thenApply(outcome -> {
            if (!outcome.satisfied()) {
                throw InDoubtException.ofErasure(outcome.offset());
            }
            return new Committed(erasure, outcome.offset(), accepted.timestamp());
        });
    }
}
