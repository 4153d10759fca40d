package io.replicatedlog.api.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.ClientAccess;
import io.replicatedlog.api.LastEntries;
import io.replicatedlog.api.LimitedRoles;
import io.replicatedlog.api.LimitedRoles.Scope;
import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.ProblemMapper;
import io.replicatedlog.api.Reads;
import io.replicatedlog.erasure.ErasureRequests.Cause;
import io.replicatedlog.erasure.ErasureRequests.Checked;
import io.replicatedlog.erasure.ErasureRequests.Committed;
import io.replicatedlog.erasure.ErasureRequests.Preview;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.RequestBodies;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.StreamName;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.streams.IndexBehindException;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.annotation.security.RolesAllowed;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.json.bind.annotation.JsonbPropertyOrder;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** {@code POST /api/v1/erase}: erases streams or one entry. Any node accepts the request and forwards it to the primary. */
@Path("/v1/erase")
@ApplicationScoped
@RolesAllowed({Rights.ERASER, Rights.ADMIN})
public class EraseResource {

    private static final String PATH = "/api/v1/erase";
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

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private Confirmations confirmations;

    @Inject
    private ClientAccess access;

    @Inject
    private RequestBodies bodies;

    @Inject
    private PrimaryClient toPrimary;

    @Inject
    private Shutdown shutdown;

    /** Runs the search for a selected message, which may read much of the log. */
    @Inject
    private NodeThreads threads;

    /**
     * @param offset of the erasure itself
     * @param before only entries below this offset are erased
     * @param keptFiles of the primary, which no erasure changes
     * @param erased counted just before the erasure
     */
    @JsonbPropertyOrder({OFFSET, "timestamp", BEFORE, "keptFiles", "erased"})
    public record ErasureDocument(
            long offset, long timestamp, long before, List<String> keptFiles, PreviewDocument erased) {}

    /** The answer of a dry run, as in {@link Preview}. */
    @JsonbPropertyOrder({"messages", STREAMS, "copies", "complete"})
    public record PreviewDocument(long messages, long streams, long copies, boolean complete) {}

    @POST
    @LimitedRoles(Scope.ERASES_SOME)
    @Consumes(MediaType.APPLICATION_JSON)
    @Reads(headers = LastEntry.HEADER)
    public CompletionStage<Response> erase(
            @Context HttpHeaders headers, @Context HttpServletRequest http, InputStream body) throws IOException {
        PrimaryClient.Request request = PrimaryClient.Request.of(headers);
        Permit permit = access.permit(http);
        LastEntry last = LastEntries.of(http).orElse(LastEntry.START);
        return bodies.read(body, bytes -> bytes)
                .thenCompose(bytes -> {
                    Map<String, String> members = new HashMap<>();
                    JsonBody.parse(bytes, (name, value, parser) -> members.put(name, member(name, value, parser)));
                    Supplier<Checked> selection = inLog(members.get(LOG_ID), selection(members, permit));
                    return shutdown.unlessStopped(toPrimary.send(
                            request,
                            "POST",
                            PATH,
                            bytes,
                            () -> confirmations
                                    .ofEntries(node.primaryLog().currentEpoch(), Long.MAX_VALUE)
                                    .thenCompose(sure -> node.witnesses().await(last))
                                    .thenComposeAsync(sure -> carryOut(selection.get(), members, permit), threads)));
                })
                .exceptionally(ProblemMapper::answer);
    }

    private CompletionStage<Response> carryOut(Checked erasure, Map<String, String> members, Permit permit) {
        if (Boolean.parseBoolean(members.get(DRY_RUN))) {
            return CompletableFuture.completedStage(
                    Response.ok(count(erasure, DRY_RUN_COUNT_MS), MediaType.APPLICATION_JSON_TYPE)
                            .build());
        }
        PreviewDocument erased = countIfPossible(erasure);
        return erasure.append(new Cause(
                        members.getOrDefault(REASON, ""), permit.caller().name()))
                .thenApply(done -> answer(done, erased));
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

    private Response answer(Committed done, PreviewDocument erased) {
        ErasureDocument document = new ErasureDocument(
                done.offset(),
                done.timestamp(),
                done.erasure().before(),
                node.storage().keptFiles(),
                erased);
        return Response.ok(document, MediaType.APPLICATION_JSON_TYPE).build();
    }

    /** @param logId {@code null} for any log */
    private Supplier<Checked> inLog(String logId, Supplier<Checked> selection) {
        Optional<UUID> expected = LogIds.parse(logId);
        return () -> {
            expected.ifPresent(node.erasures()::requireLog);
            return selection.get();
        };
    }

    /** @return checks the erasure against the log, at the primary */
    private Supplier<Checked> selection(Map<String, String> members, Permit permit) {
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
            return () -> node.erasures()
                    .ofEntry(
                            offset,
                            mayBeTrimmed,
                            stream -> permit.require(
                                    permit.rights().erases(stream),
                                    Rights.ERASER + " for the stream of offset " + offset));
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
            return () -> node.erasures().ofStreamsBefore(streams, before, mayBeTrimmed);
        }
        Optional<Instant> until = Optional.ofNullable(members.get(UNTIL)).map(EraseResource::pastTime);
        return () -> node.erasures().ofStreams(streams, until, mayBeTrimmed);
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

    private static Instant pastTime(String text) {
        long timeMs = Query.timeMs(UNTIL, text, 0);
        long nowMs = Clock.SYSTEM.wallClockMs();
        if (timeMs > nowMs) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "\"until\" is in the future: this node's clock is at " + Instant.ofEpochMilli(nowMs)
                            + ". Leave it out to erase all entries so far");
        }
        return Instant.ofEpochMilli(timeMs);
    }
}
