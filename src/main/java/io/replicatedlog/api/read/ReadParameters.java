package io.replicatedlog.api.read;

import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Query;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.runtime.NodeConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.SecurityContext;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** The parameters and headers that reads of the log and of a named stream have in common. Thread-safe. */
@ApplicationScoped
class ReadParameters {

    static final String LAST_EVENT_ID = "Last-Event-ID";

    @Inject
    private NodeConfig config;

    @Inject
    private Log log;

    @Inject
    private WaitingReaders readers;

    @Inject
    private LinearizableReads linearizable;

    @Inject
    private Shutdown shutdown;

    /** Returns whether the client prefers one entry a line to a page. */
    static boolean wantsLines(HttpHeaders headers) {
        return headers.getAcceptableMediaTypes().stream()
                .findFirst()
                .filter(type -> type.toString().startsWith(JsonBody.ND_JSON))
                .isPresent();
    }

    /** Refuses a level that event streams do not have. */
    static void refuseLinearizable(String level) {
        if (Query.isLinearizable(level)) {
            throw new BadRequestProblem(
                    ProblemType.BAD_REQUEST,
                    "An event stream does not support the level \"linearizable\": read a page with that level, then stream from its"
                            + " \"next\" with the level \"committed\"");
        }
    }

    /**
     * Refuses every level that shows uncommitted entries, and unknown ones.
     *
     * @param allowed completes the sentence "The level of"
     */
    static void requireCommitted(String level, String allowed) {
        if (level != null && Query.level(level) != ReadLevel.COMMITTED) {
            throw new BadRequestProblem(ProblemType.BAD_REQUEST, "The \"level\" of " + allowed);
        }
    }

    /** How long the client may follow the log; refuses an expired token. */
    static long leftMs(SecurityContext security) {
        long leftMs = TokenExpiry.leftMs(security);
        if (leftMs == 0) {
            throw new BadRequestProblem(
                    ProblemType.UNAUTHORIZED, "The token has expired; follow the log with a new one");
        }
        return leftMs;
    }

    /**
     * The offset after the last event that the client received; empty for a new client. The event of a truncation to offset 0 has the id -1.
     *
     * @param parameter counts without the header, which replacements of EventSource cannot send
     */
    static OptionalLong resumed(String header, String parameter) {
        String id = header == null ? parameter : header;
        if (id == null) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(id.equals("-1") ? 0 : 1 + Query.number(LAST_EVENT_ID, id, 0, 0, Query.MAX_OFFSET));
    }

    /** Validates the parameter now, but determines the end offset only when it is needed. */
    LongSupplier from(String from, ReadLevel level) {
        if ("end".equals(from)) {
            return () -> readers.end(level);
        }
        if (from == null) {
            return log::start;
        }
        long first = Query.number("from", from, 0, 0, Query.MAX_OFFSET);
        return () -> first;
    }

    /** The longest wait for an entry, which ends with the client's token at the latest. */
    long waitMs(String waitMs, SecurityContext security) {
        return Math.min(
                Query.number("waitMs", waitMs, 0, 0, config.bounds().maxReadWaitMs()), TokenExpiry.leftMs(security));
    }

    /** Completes when this node may answer a read of this level. */
    CompletionStage<Void> awaitLevel(String level) {
        return Query.isLinearizable(level)
                ? shutdown.unlessStopped(linearizable.await())
                : CompletableFuture.completedFuture(null);
    }
}
