package io.replicatedlog.api;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.SEVERE;

import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.Problem.Appended;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.identity.Member;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.primary.EndMovedException;
import io.replicatedlog.primary.InDoubtException;
import io.replicatedlog.primary.StreamMovedException;
import io.replicatedlog.protocol.MismatchException;
import io.replicatedlog.protocol.NotConfirmedException;
import io.replicatedlog.protocol.ReplicationRefusedException;
import io.replicatedlog.protocol.WireJson;
import io.replicatedlog.reading.OtherLogException;
import io.replicatedlog.reading.TooManyReadersException;
import io.replicatedlog.reading.WrongLogException;
import io.replicatedlog.retention.TooYoungException;
import io.replicatedlog.runtime.RequestRefusedException;
import io.replicatedlog.runtime.StandbyException;
import io.replicatedlog.streams.IndexBehindException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.ext.ExceptionMapper;
import jakarta.ws.rs.ext.Provider;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.stream.Collectors;

/**
 * Maps exceptions of resources to problem documents. Unexpected exceptions are logged with an incident id, and the
 * client receives only the id.
 */
@Provider
public class ProblemMapper implements ExceptionMapper<Throwable> {

    private static final Logger LOG = Logger.getLogger(ProblemMapper.class.getName());

    /** The expected exceptions. No class is a subclass of another one, so the order does not matter. */
    private static final List<Rule<?>> RULES = List.of(
            on(BadRequestProblem.class, bad -> Problem.of(bad.type(), bad.getMessage())),
            on(AccessRefusedException.class, ProblemMapper::forToken),
            on(RequestRefusedException.class, refused -> Problem.of(type(refused.reason()), refused.getMessage())),
            on(InDoubtException.class, doubt -> Problem.of(ProblemType.OUTCOME_UNKNOWN, doubt.getMessage())),
            on(LogFullException.class, full -> Problem.of(ProblemType.LOG_FULL, full.getMessage())),
            on(
                    StorageException.class,
                    failed -> Problem.of(ProblemType.STORAGE_FAILED, failed.getMessage())
                            .withAppended(failed.isOutcomeUnknown() ? Appended.UNKNOWN : Appended.NO)),
            on(TooManyReadersException.class, many -> Problem.of(ProblemType.TOO_MANY_READERS, many.getMessage())),
            on(
                    NotConfirmedException.class,
                    not -> Problem.of(ProblemType.PRIMARY_UNKNOWN, not.getMessage() + "; read again in a moment")),
            on(StandbyException.class, ProblemMapper::standby),
            on(EndMovedException.class, ProblemMapper::endMoved),
            on(
                    StreamMovedException.class,
                    moved -> Problem.of(ProblemType.END_MOVED, moved.getMessage())
                            .with("end", moved.next())
                            .with("stream", moved.stream())),
            on(OtherLogException.class, ProblemMapper::replaced),
            on(WrongLogException.class, wrong -> Problem.of(ProblemType.WRONG_LOG, wrong.getMessage())),
            on(
                    TooYoungException.class,
                    young -> Problem.of(ProblemType.CANNOT_TRIM, young.getMessage())
                            .with("allowed", young.allowed())),
            on(IndexBehindException.class, behind -> Problem.of(ProblemType.NOT_READY, behind.getMessage())),
            on(
                    TrimmedException.class,
                    trimmed -> Problem.of(ProblemType.TRIMMED, trimmed.getMessage() + "; read from there")
                            .with("start", trimmed.start())),
            on(MismatchException.class, ProblemMapper::mismatch),
            on(ReplicationRefusedException.class, ProblemMapper::refused),
            on(IOException.class, ProblemMapper::incomplete));

    /** Creates the problem for exceptions of one class. */
    private record Rule<T extends Throwable>(Class<T> failure, Function<T, Problem> problem) {
        Problem apply(Throwable thrown) {
            return problem.apply(failure.cast(thrown));
        }
    }

    private static <T extends Throwable> Rule<T> on(Class<T> failure, Function<T, Problem> problem) {
        return new Rule<>(failure, problem);
    }

    @Context
    private ResourceInfo resource;

    @Override
    public Response toResponse(Throwable failure) {
        BrokenClasses.check(failure);
        if (failure instanceof WebApplicationException || failure instanceof Error || isCalled()) {
            return answer(failure);
        }
        LOG.log(FINE, "The platform could not read a request", failure);
        return Problem.response(
                ProblemType.BAD_REQUEST, "A header or the URL is malformed; /openapi/ui describes every valid request");
    }

    /**
     * Returns whether a resource was found for the request. An exception before that means that the request is
     * malformed.
     */
    private boolean isCalled() {
        try {
            return resource.getResourceMethod() != null;
        } catch (RuntimeException e) {
            return false; // the platform found no resource
        }
    }

    /**
     * As {@link #toResponse}. Asynchronous resources call this method directly, because the platform would log each
     * exception.
     */
    public static Response answer(Throwable thrown) {
        Throwable failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
        if (failure instanceof WebApplicationException refused) {
            return platform(refused);
        }
        return problem(failure).response();
    }

    /** The problem for an exception of this application. */
    public static Problem problem(Throwable failure) {
        return RULES.stream()
                .filter(rule -> rule.failure().isInstance(failure))
                .findFirst()
                .map(rule -> rule.apply(failure))
                .orElseGet(() -> unexpected(failure));
    }

    private static ProblemType type(RequestRefusedException.Reason reason) {
        return switch (reason) {
            case READ_ONLY -> ProblemType.READ_ONLY;
            case TOO_MANY_WAITING -> ProblemType.TOO_MANY_WAITING;
            case SKIPPED -> ProblemType.SKIPPED;
            case STOPPING -> ProblemType.STOPPING;
            case KEY_REUSED -> ProblemType.KEY_REUSED;
            case KEY_FORGOTTEN -> ProblemType.KEY_FORGOTTEN;
            case TOO_MANY_STREAMS -> ProblemType.TOO_MANY_STREAMS;
            case NOT_COMMITTED -> ProblemType.BEYOND_COMMITTED;
            case MEMBERS_UNCHANGED -> ProblemType.MEMBERS_UNCHANGED;
            case CANNOT_LEAD -> ProblemType.CANNOT_LEAD;
            case CANNOT_TRIM -> ProblemType.CANNOT_TRIM;
            case CANNOT_ERASE -> ProblemType.CANNOT_ERASE;
            case CANNOT_CHANGE_RULES -> ProblemType.CANNOT_CHANGE_RULES;
            case CANNOT_CHANGE_SITE -> ProblemType.CANNOT_CHANGE_SITE;
            case NOTHING_TO_ERASE -> ProblemType.NOTHING_TO_ERASE;
            case NO_SUCH_CONSUMER -> ProblemType.NO_SUCH_CONSUMER;
            case CANNOT_CHANGE_CONSUMER -> ProblemType.CANNOT_CHANGE_CONSUMER;
        };
    }

    private static ProblemType type(ReplicationRefusedException.Reason reason) {
        return switch (reason) {
            case FOREIGN_LOG -> ProblemType.FOREIGN_LOG;
            case FENCED -> ProblemType.FENCED;
            case NOT_A_MEMBER -> ProblemType.NOT_A_MEMBER;
            case MEMBERS_CHANGED -> ProblemType.MEMBERS_CHANGED;
            case LED -> ProblemType.LED;
            case FURTHER -> ProblemType.FURTHER;
            case DIVERGED -> ProblemType.DIVERGED;
        };
    }

    /** The errors are those of RFC 6750. */
    private static Problem forToken(AccessRefusedException refusal) {
        String why = refusal.getMessage();
        return switch (refusal.reason()) {
            case KEYS_UNAVAILABLE -> Problem.of(ProblemType.NOT_READY, why);
            case MISSING_TOKEN -> Problem.of(ProblemType.UNAUTHORIZED, why);
            case MISSING_ROLE -> Problem.of(ProblemType.FORBIDDEN, why).with(Problem.TOKEN_ERROR, "insufficient_scope");
            case EXPIRED_TOKEN, INVALID_TOKEN, REVOKED_TOKEN ->
                Problem.of(ProblemType.UNAUTHORIZED, why).with(Problem.TOKEN_ERROR, "invalid_token");
        };
    }

    private static Problem replaced(OtherLogException other) {
        Problem problem = Problem.of(ProblemType.LOG_REPLACED, other.getMessage())
                .with("logId", other.present().toString());
        return other.lost()
                .map(lost -> problem.with("lostFrom", lost.from()).with("lostBefore", lost.before()))
                .orElse(problem);
    }

    private static Problem standby(StandbyException standby) {
        return Problem.of(ProblemType.STANDBY, standby.getMessage())
                .with("active", standby.active().stream().map(Member::toString).collect(Collectors.joining(",")));
    }

    private static Problem endMoved(EndMovedException moved) {
        return Problem.of(ProblemType.END_MOVED, moved.getMessage()).with("end", moved.end());
    }

    private static Problem mismatch(MismatchException mismatch) {
        return Problem.of(ProblemType.MISMATCH, mismatch.getMessage()).with(WireJson.write(mismatch));
    }

    private static Problem refused(ReplicationRefusedException refused) {
        return Problem.of(type(refused.reason()), refused.getMessage()).with(WireJson.write(refused));
    }

    private static Problem incomplete(IOException failure) {
        LOG.log(FINE, "The body of a request is incomplete", failure);
        return Problem.of(ProblemType.BAD_REQUEST, "The body is incomplete; send all of it");
    }

    static Problem unexpected(Throwable failure) {
        BrokenClasses.check(failure);
        String incident = UUID.randomUUID().toString();
        LOG.log(SEVERE, "A request failed, incident " + incident, failure);
        return Problem.of(ProblemType.INTERNAL, "The cause is in the node's log under incident " + incident);
    }

    /** Refusals by the platform itself: unknown path, method or media type. */
    private static Response platform(WebApplicationException refused) {
        int status = refused.getResponse().getStatus();
        if (status < 400) {
            return refused.getResponse();
        }
        LOG.log(FINE, "The platform refused a request", refused);
        Response problem = PlatformProblem.of(status).response();
        String allow = refused.getResponse().getHeaderString(HttpHeaders.ALLOW);
        return allow == null
                ? problem
                : Response.fromResponse(problem)
                        .header(HttpHeaders.ALLOW, allow)
                        .build();
    }
}
