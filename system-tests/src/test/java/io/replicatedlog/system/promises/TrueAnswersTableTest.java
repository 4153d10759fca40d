package io.replicatedlog.system.promises;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.ApiDescription;
import io.replicatedlog.system.fixture.ShippedWar;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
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

    private static Basis basis(String type) {
        return switch (type) {
            case "bad-request",
                    "invalid-message",
                    "invalid-write-concern",
                    "invalid-stream",
                    "invalid-condition",
                    "invalid-timeout",
                    "unauthorized",
                    "forbidden",
                    "method-not-allowed",
                    "too-slow",
                    "too-large",
                    "unsupported-media-type",
                    "other" -> Basis.REQUEST;
            case "skipped",
                    "too-many-waiting",
                    "too-many-readers",
                    "internal",
                    "overloaded",
                    "storage-failed",
                    "read-only",
                    "stopping",
                    "not-ready",
                    "primary-unknown",
                    "standby",
                    "cannot-change-site",
                    "wrong-log",
                    "outcome-unknown",
                    "log-full" -> Basis.NODE;
            case "foreign-log", "fenced", "diverged", "mismatch", "not-a-member", "members-changed", "led", "further" ->
                Basis.PROTOCOL;
            case "end-moved",
                    "key-reused",
                    "key-forgotten",
                    "too-many-streams",
                    "log-replaced",
                    "trimmed",
                    "nothing-to-erase",
                    "cannot-erase",
                    "cannot-trim",
                    "cannot-change-rules",
                    "beyond-committed",
                    "members-unchanged",
                    "cannot-lead",
                    "no-such-consumer",
                    "cannot-change-consumer",
                    "not-found" -> Basis.LOG;
            default -> throw new AssertionError(type + " needs a row");
        };
    }

    @Test
    void shouldHaveEachProblemThatDependsOnTheLog() throws IOException {
        assertThat(TrueAnswersIT.TABLE.stream()
                        .map(TrueAnswersIT.Row::type)
                        .filter(Objects::nonNull)
                        .collect(toSet()))
                .isEqualTo(
                        ShippedWar.classes("http/ProblemType")
                                .get("io.replicatedlog.http.ProblemType")
                                .getEnumConstants()
                                .stream()
                                .map(type ->
                                        type.name().toLowerCase(Locale.ROOT).replace('_', '-'))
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
                        .filter(one -> !one.path().endsWith("/backup/result")) // changes only a note of one node
                        .filter(one -> !one.path().endsWith("/site")) // SitesTest has its answers, which need two sites
                        .filter(one -> !Set.of("GET", "HEAD", "OPTIONS").contains(one.method())
                                && one.path().startsWith("/api/v1/"))
                        .map(one -> one.method() + " " + one.path().replaceAll("\\{[a-z]+}", "[^/]+")))
                .isNotEmpty()
                .allMatch(pattern -> routes.stream().anyMatch(route -> route.matches(pattern)));
    }
}
