package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.http.ProblemType;
import io.replicatedlog.system.fixture.ApiDescription;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The table of {@link TrueAnswersIT} has each type of problem that depends on the log, and each route that changes the log. */
class TrueAnswersTableTest {

    /** The facts from which a problem follows. */
    private enum Basis {
        /** The request and the settings. The answer is immediate. */
        REQUEST,
        /** The state of the node that answers. The answer says nothing about the log. */
        NODE,
        /** Only another node gets this answer. The rules of elections and replication judge it. */
        PROTOCOL,
        /** The entries or the members. The answer waits for a majority. */
        LOG
    }

    /** A new type does not compile without a row. */
    private static Basis basis(ProblemType type) {
        return switch (type) {
            case BAD_REQUEST,
                    INVALID_MESSAGE,
                    INVALID_WRITE_CONCERN,
                    INVALID_STREAM,
                    INVALID_CONDITION,
                    INVALID_TIMEOUT,
                    UNAUTHORIZED,
                    FORBIDDEN,
                    METHOD_NOT_ALLOWED,
                    TOO_SLOW,
                    TOO_LARGE,
                    UNSUPPORTED_MEDIA_TYPE,
                    OTHER -> Basis.REQUEST;
            case SKIPPED,
                    TOO_MANY_WAITING,
                    TOO_MANY_READERS,
                    INTERNAL,
                    OVERLOADED,
                    STORAGE_FAILED,
                    READ_ONLY,
                    STOPPING,
                    NOT_READY,
                    PRIMARY_UNKNOWN,
                    OUTCOME_UNKNOWN,
                    LOG_FULL -> Basis.NODE;
            case FOREIGN_LOG, FENCED, DIVERGED, MISMATCH, NOT_A_MEMBER, MEMBERS_CHANGED, LED, FURTHER -> Basis.PROTOCOL;
            case END_MOVED,
                    KEY_REUSED,
                    KEY_FORGOTTEN,
                    TOO_MANY_STREAMS,
                    LOG_REPLACED,
                    TRIMMED,
                    NOTHING_TO_ERASE,
                    CANNOT_ERASE,
                    CANNOT_TRIM,
                    BEYOND_COMMITTED,
                    MEMBERS_UNCHANGED,
                    CANNOT_LEAD,
                    NO_SUCH_CONSUMER,
                    CANNOT_CHANGE_CONSUMER,
                    NOT_FOUND -> Basis.LOG;
        };
    }

    @Test
    void shouldHaveEachProblemThatDependsOnTheLog() {
        assertThat(TrueAnswersIT.TABLE.stream()
                        .map(TrueAnswersIT.Row::type)
                        .filter(Objects::nonNull)
                        .collect(toSet()))
                .isEqualTo(Stream.of(ProblemType.values())
                        .filter(type -> basis(type) == Basis.LOG)
                        .collect(toSet()));
    }

    @Test
    void shouldHaveEachRouteThatChangesTheLog() {
        Set<String> routes = TrueAnswersIT.TABLE.stream()
                .map(row -> row.route().split("\\?")[0])
                .collect(toSet());

        assertThat(ApiDescription.operations()
                        .filter(one -> !one.path().endsWith("/v1/logs")) // ingest, with the errors of OTLP
                        .filter(one -> !one.path().endsWith("/errors")) // changes only the memory of the primary
                        .filter(one -> !Set.of("GET", "HEAD", "OPTIONS").contains(one.method())
                                && one.path().startsWith("/api/v1/"))
                        .map(one -> one.method() + " " + one.path().replaceAll("\\{[a-z]+}", "[^/]+")))
                .isNotEmpty()
                .allMatch(pattern -> routes.stream().anyMatch(route -> route.matches(pattern)));
    }
}
