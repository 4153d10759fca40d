package io.replicatedlog.api.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.admin.EraseResource.ErasureDocument;
import io.replicatedlog.api.admin.EraseResource.PreviewDocument;
import io.replicatedlog.erasure.ErasureRequests;
import io.replicatedlog.erasure.ErasureRequests.Cause;
import io.replicatedlog.erasure.ErasureRequests.Checked;
import io.replicatedlog.erasure.ErasureRequests.Preview;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.reading.Place;
import io.replicatedlog.streams.IndexBehindException;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamName;
import io.replicatedlog.time.Clock;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The body of a request to erase. Any node checks its form and the caller's rights; the primary checks it against the log. */
final class EraseRequest {

    private static final int MAX_REASON_BYTES = 1_000;

    /** The limits of a count. With the waits for a majority, they stay below the time-out of a node that forwards the request. */
    private static final long DRY_RUN_COUNT_MS = 4_000;

    private static final long COUNT_MS = 1_000;

    private static final String STREAMS = "streams";
    private static final String UNTIL = "until";
    private static final String OFFSET = "offset";
    private static final String BEFORE = "before";
    private static final String LOG_ID = "logId";
    private static final String REASON = "reason";
    private static final String TRIMMED = "trimmed";
    private static final String DRY_RUN = "dryRun";

    private final Map<String, String> members = new HashMap<>();
    private final Permit permit;
    private final Function<ErasureRequests, Checked> selection;

    /** Empty for any log. */
    private final Optional<UUID> logId;

    /** @throws BadRequestProblem if the body is invalid */
    EraseRequest(byte[] body, Permit permit, Clock clock) {
        JsonBody.parse(body, (name, value, parser) -> members.put(name, member(name, value, parser)));
        this.permit = permit;
        this.selection = selection(clock);
        this.logId = LogIds.parse(members.get(LOG_ID));
    }

    /**
     * Call it on the primary. May wait for the disk.
     *
     * @return an {@link ErasureDocument}, or the {@link PreviewDocument} of a dry run
     */
    CompletionStage<Record> carryOut(ReplicatedLogNode node) {
        logId.ifPresent(id -> requireLog(id, node));
        Checked erasure = selection.apply(node.erasures());
        if (Boolean.parseBoolean(members.get(DRY_RUN))) {
            return CompletableFuture.completedStage(count(erasure, DRY_RUN_COUNT_MS));
        }
        PreviewDocument erased = countIfPossible(erasure);
        return erasure.append(new Cause(
                        members.getOrDefault(REASON, ""), permit.caller().name()))
                .thenApply(done -> new ErasureDocument(
                        done.offset(),
                        done.timestamp(),
                        done.erasure().before(),
                        node.storage().keptFiles(),
                        erased));
    }

    /** Offsets below a fork mean the same entries in a restored log. */
    private void requireLog(UUID expected, ReplicatedLogNode node) {
        if (members.containsKey(OFFSET) || members.containsKey(BEFORE)) {
            long end = members.containsKey(OFFSET)
                    ? Long.parseLong(members.get(OFFSET)) + 1
                    : Long.parseLong(members.get(BEFORE));
            new Place(Lineage.NONE, expected, end)
                    .requireIn(node.storage().identity().load());
        } else {
            node.erasures().requireLog(expected);
        }
    }

    private static PreviewDocument count(Checked erasure, long limitMs) {
        Preview preview = erasure.preview(limitMs);
        return new PreviewDocument(preview.messages(), preview.streams(), preview.copies(), preview.isComplete());
    }

    /** An index that is being built must not prevent an erasure. */
    private static PreviewDocument countIfPossible(Checked erasure) {
        try {
            return count(erasure, COUNT_MS);
        } catch (IndexBehindException e) {
            return new PreviewDocument(0, 0, 0, false);
        }
    }

    /** @return checks the erasure against the log, at the primary */
    private Function<ErasureRequests, Checked> selection(Clock clock) {
        if (members.containsKey(STREAMS) == members.containsKey(OFFSET)
                || Stream.of(OFFSET, UNTIL, BEFORE).filter(members::containsKey).count() > 1) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "Send either \"streams\", such as \"customer-17\" or \"mail-*\", optionally with \"until\" or \"before\", or one \"offset\"");
        }
        boolean mayBeTrimmed = Boolean.parseBoolean(members.get(TRIMMED));
        if (mayBeTrimmed && members.containsKey(UNTIL)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"trimmed\" cannot have \"until\": the log does not know the times of trimmed entries");
        }
        if (members.containsKey(OFFSET)) {
            long offset = Query.number(OFFSET, members.get(OFFSET), 0, 0, Query.MAX_OFFSET);
            // The refusal names no stream, because the token may have no right to know it.
            return erasures -> erasures.ofEntry(
                    offset,
                    mayBeTrimmed,
                    stream -> permit.require(
                            permit.rights().erases(stream), Rights.ERASER + " for the stream of offset " + offset));
        }
        String streams = members.get(STREAMS);
        if (!Erasure.isSelection(streams)) {
            throw new BadRequestProblem(
                    ProblemType.INVALID_STREAM,
                    "\"streams\" must be a name, or a prefix that is not empty with * behind it; a name has "
                            + StreamName.ALLOWED);
        }
        permit.requireErase(streams);
        if (members.containsKey(BEFORE)) {
            long before = Query.number(BEFORE, members.get(BEFORE), 0, 0, Query.MAX_OFFSET);
            return erasures -> erasures.ofStreamsBefore(streams, before, mayBeTrimmed);
        }
        Optional<Instant> until = Optional.ofNullable(members.get(UNTIL)).map(text -> pastTime(text, clock));
        return erasures -> erasures.ofStreams(streams, until, mayBeTrimmed);
    }

    private static String member(String name, Event value, JsonParser parser) {
        if (!List.of(STREAMS, UNTIL, BEFORE, OFFSET, LOG_ID, REASON, TRIMMED, DRY_RUN)
                .contains(name)) {
            throw BadRequestProblem.unread(
                    name,
                    "the body has \"streams\" and \"until\" or \"before\", or \"offset\", and \"logId\", \"reason\", \"trimmed\" and \"dryRun\"");
        }
        if (TRIMMED.equals(name) || DRY_RUN.equals(name)) {
            return Boolean.toString(JsonBody.isTrue(name, value));
        }
        boolean isOffset = OFFSET.equals(name) || BEFORE.equals(name);
        if (value != (isOffset ? Event.VALUE_NUMBER : Event.VALUE_STRING)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST, '"' + name + "\" must be a JSON " + (isOffset ? "number" : "string"));
        }
        String text = parser.getString();
        if (REASON.equals(name)
                && (!UTF_8.newEncoder().canEncode(text) || text.getBytes(UTF_8).length > MAX_REASON_BYTES)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"reason\" must be text of at most " + MAX_REASON_BYTES + " bytes in UTF-8");
        }
        return text;
    }

    private static Instant pastTime(String text, Clock clock) {
        long timeMs = Query.timeMs(UNTIL, text, 0);
        long nowMs = clock.wallClockMs();
        if (timeMs > nowMs) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"until\" is in the future: this node's clock is at " + Instant.ofEpochMilli(nowMs)
                            + ". Leave it out to erase all entries so far");
        }
        return Instant.ofEpochMilli(timeMs);
    }
}
