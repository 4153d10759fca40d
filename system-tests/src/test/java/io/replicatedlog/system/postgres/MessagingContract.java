package io.replicatedlog.system.postgres;

import static io.replicatedlog.cli.EmbeddedCommand.embedded;
import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Postgres.Db;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.Executable;
import org.opentest4j.TestAbortedException;

/**
 * What every adapter of the inbox and the outbox must do: commit an effect once, or say that it has not. The table of effects has no
 * unique key. The scenarios share one running service, and each has consumers and streams of its own.
 */
final class MessagingContract {

    private final ContractAdapter adapter;
    private final ContractService service;
    private final BesideDatabase beside;
    private final LogClient log;
    private final Db db;

    /** The consumer of the running scenario, and the one that reads its output. */
    private String name;

    private String next;

    private MessagingContract(ContractAdapter adapter, ContractService service, BesideDatabase beside) {
        this.adapter = adapter;
        this.service = service;
        this.beside = beside;
        this.log = beside.log;
        this.db = service.db;
    }

    /** Starts the service, which ends with the stream. {@code -Dcontract=PATTERN} chooses scenarios by their titles. */
    static Stream<DynamicTest> on(ContractAdapter adapter, ContractBuilds builds, BesideDatabase beside)
            throws IOException {
        ContractService service =
                new ContractService(adapter, builds.commandOf(adapter), BesideDatabase.postgres, beside.cluster);
        return new MessagingContract(adapter, service, beside).scenarios().onClose(service::close);
    }

    private Stream<DynamicTest> scenarios() {
        return Stream.of(
                        scenario("ended", adapter.hasFramework(), this::rejectsAnAppendAfterTheCommit),
                        scenario("silent", true, this::reportsEachRejectedAppend),
                        scenario("separate", true, this::derivesIdsOnlyInTheInboxsTransaction),
                        scenario("apart", adapter.hasFramework(), this::rejectsAHandlerWithATransactionOfItsOwn),
                        scenario("standby", true, this::redoesNothingForAnotherDatabase),
                        scenario("tenant", adapter.isSpring(), this::rejectsARowThatNoRelayReads),
                        scenario("history", true, this::letsASettingUndoAnOptionOfTheCode),
                        scenario("lost", true, this::reportsErasedWorkUntilItIsDismissed),
                        scenario("id", true, this::keepsOneIdUnderAnySpelling),
                        scenario("settings", true, this::appliesTheSettingsInEveryOverload),
                        scenario("invalid", true, this::rejectsEventsThatWouldBeDroppedOrChanged),
                        scenario("swallowed", true, this::reportsACommitThatPostgresRollsBack),
                        scenario("timeout", true, this::countsATimeoutOfTheTransactionAsAnAttempt),
                        scenario("version", adapter.hasJpa(), this::retriesVersionConflictsWithoutAnAttempt),
                        scenario("revoked", true, this::worksWithoutTheRightToEndSessions),
                        scenario("required", true, this::letsTheMapperRejectAMissingAmount),
                        scenario("rename", true, this::dropsEventsThatAreRewrittenUnderANewType),
                        scenario("erasure", true, this::holdsWhatARestoredLogHolds),
                        scenario("early", adapter == ContractAdapter.LIBERTY, this::hasTheContextWhileAnEjbStarts),
                        scenario(
                                "pooler",
                                adapter == ContractAdapter.JDBC_SNAKE_CASE,
                                this::namesTheRemedyBehindAPooler),
                        scenario(
                                "idle",
                                adapter != ContractAdapter.JDBC && adapter != ContractAdapter.BOOT_3_JDBC,
                                this::countsATimeoutOfThePoolerAsAnAttempt),
                        scenario("strict", adapter == ContractAdapter.QUARKUS, this::namesTheRemedyForAStrictPool),
                        // Last, because Spring Boot drops java.util.logging once its context has been stopped.
                        scenario("demand", adapter.isSpring(), this::keepsItsDemandThroughAStopOfTheContext))
                .flatMap(Optional::stream);
    }

    private Optional<DynamicTest> scenario(String title, boolean applies, Executable steps) {
        DynamicTest test = DynamicTest.dynamicTest(title, () -> {
            name = "c-" + title;
            next = name + "-next";
            service.awaitReady();
            int printed = service.printed().length();
            try {
                steps.execute();
            } catch (TestAbortedException skipped) {
                throw skipped;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        adapter + "-" + title + ": " + e.getMessage() + "\nHealth: " + service.ask("health") + "\n"
                                + service.printed().substring(printed).replaceAll("\tat .*\n", ""),
                        e);
            } finally {
                service.run("stop", "c");
            }
        });
        return Optional.of(test).filter(any -> applies && title.matches(System.getProperty("contract", ".*")));
    }

    /** The first call has a new transaction. */
    private void rejectsAnAppendAfterTheCommit() {
        List<String> responses = service.ask("after-commit", name).lines().toList();

        assertThat(responses).startsWith("ok").hasSize(adapter.isSpring() ? 4 : 2);
        assertThat(responses.subList(1, responses.size()))
                .allSatisfy(response -> assertThat(response).contains("BEFORE_COM", "REQUIRES_NEW"));
        assertThat(rows()).hasSize(1);
        assertThat(service.ask("join", name)).contains("no transaction", "@Transactional");
        service.run("before-commit", name);
        assertThat(rows()).hasSize(2);
    }

    /** The service lets its framework swallow each exception. */
    private void reportsEachRejectedAppend() {
        long before = rejections();

        int rejected = Integer.parseInt(service.ask("append-unnoticed", name));

        soon().untilAsserted(() -> assertThat(rejections()).isEqualTo(before + rejected));
        soon().untilAsserted(() -> assertThat(service.printed().lines())
                .filteredOn(line -> line.contains("rejected an event for the stream order-" + name + ":"))
                .hasSize(rejected));
        assertThat(rejected).isPositive();
        assertThat(rows()).isEmpty();
    }

    private long rejections() {
        return Pattern.compile("rejected:Event=(\\d+)")
                .matcher(service.ask("health"))
                .results()
                .mapToLong(count -> Long.parseLong(count.group(1)))
                .sum();
    }

    /** {@link ContractService} sets {@code from=start} and {@code erasures=false} for this consumer. */
    private void letsASettingUndoAnOptionOfTheCode() {
        service.run("pay", "chistory", "old");
        soon().until(() -> !log.messages("order-chistory").isEmpty());

        service.run("start", "chistory", "late");
        awaitEffects("chistory", "old");
        post(log, "erase", "{'streams':'order-chistory'}");
        service.run("pay", "chistory", "new");

        awaitEffects("chistory", "old", "new");
    }

    private void keepsItsDemandThroughAStopOfTheContext() {
        service.run("start", name, "demanding");
        pay("a");
        awaitEffects(name, "a");

        service.run("pause", name);
        pay("b");

        awaitEffects(name, "a", "b");
    }

    private void reportsErasedWorkUntilItIsDismissed() {
        service.run("start", name, "raw");
        log.append("order-" + name, "a", 2, 30_000);
        awaitEffects(name, "a");
        awaitPosition(name);
        service.run("stop", name);
        String state = db.one("SELECT checkpoint FROM inbox_state WHERE consumer = '" + name + "'");
        service.run("start", name, "raw");
        long erased = log.append("order-" + name, "b", 2, 30_000).offset();
        awaitEffects(name, "a", "b");
        service.run("stop", name);
        post(log, "erase", "{'offset':" + erased + "}");
        db.sql("UPDATE inbox_state SET checkpoint = '" + state + "' WHERE consumer = '" + name + "'");

        service.run("start", name, "raw");
        awaitHealth("consumers dismiss " + name);
        service.run("stop", name);
        service.run("start", name, "raw");

        awaitHealth("consumers dismiss " + name);
        assertThat(service.printed())
                .containsOnlyOnce(
                        "Consumer " + name + " may lack the effects of erased entries, from offset " + erased);
        post(log, "consumers/" + name + "/dismiss", "{}");
        soon().untilAsserted(() -> assertThat(service.ask("health")).doesNotContain("consumer:" + name));
    }

    private void derivesIdsOnlyInTheInboxsTransaction() {
        service.run("start", name, "failing");
        service.run("start", next, "raw");
        service.run("pay", name, "a");

        awaitEffects(next, "failed", "a", "charged");
        awaitEffects(name, "a");
    }

    private void rejectsAHandlerWithATransactionOfItsOwn() {
        assertThat(service.ask("start-apart", name)).contains("Methods.bill", "leave the inbox's transaction");
    }

    private void redoesNothingForAnotherDatabase() throws IOException {
        service.run("start", name, "raw");
        pay("a", "b", "c", "d", "e");
        awaitEffects(name, "a", "b", "c", "d", "e");
        awaitPosition(name);
        db.sql("UPDATE inbox SET handled_at = now() - interval '1 year'");
        String prune = Files.readString(Path.of("docs/develop/inbox.md"))
                .replaceFirst("(?s).*(DELETE FROM inbox i .*?;).*", "$1");
        soon().until(() -> db.sql(prune).isEmpty()
                && db.sql("SELECT FROM inbox WHERE consumer = '" + name + "'").isEmpty());

        try (JdbcService wrong = new JdbcService(name, BesideDatabase.postgres.newDatabase(), beside.cluster)) {
            wrong.inbox.consume(name, "order-" + name, JdbcService.QUICK, entry -> wrong.save(entry.message()));
            awaitHealth("two databases", db.name + ".public.inbox", wrong.db.name + ".public.inbox");
        }
        pay("f");

        awaitEffects(name, "a", "b", "c", "d", "e", "f");
    }

    private void rejectsARowThatNoRelayReads() {
        // The first comparison must not wait for a new connection on a busy machine.
        pay("a");
        assertThat(service.ask("pay-for-tenant", name, "b")).contains("no relay reads " + service.tenant.name);
        assertThat(service.tenant.sql("TABLE outbox")).isEmpty();

        var relay = embedded(beside.commands.of(
                "outbox tenant --once --database " + service.tenant.url(), "log-reader", "log-writer"));
        relay.output();
        service.run("pay-for-tenant", name, "b");
        relay.output();
        soon().untilAsserted(() -> assertThat(log.messages("order-" + name)).hasSize(2));
    }

    private void keepsOneIdUnderAnySpelling() {
        service.run("start", name, "billing");
        service.run("pay", name, "a", "id-1");
        service.run("pay", name, "a", "id-1");
        pay("b", "c");

        awaitEffects(name, "a", "b", "c");
        String spelling = adapter.hasSnakeCase ? "event_id" : "eventId";
        assertThat(db.sql("SELECT message::json ->> 'eventId' = message::json ->> '" + spelling
                        + "' FROM outbox WHERE stream = 'order-" + name + "'"))
                .containsOnly("t");
        awaitHealth("duplicates:" + name + "=1");
        assertThat(service.printed()).containsOnlyOnce("Consumer " + name + " dropped entry");
    }

    /** {@link ContractService} has the settings of these three consumers. */
    private void appliesTheSettingsInEveryOverload() {
        for (String consumer : List.of("coff", "craw", "ctyped")) {
            service.run("start", consumer, "ctyped".equals(consumer) ? "billing" : "raw");
            List.of("a", "a", "b").forEach(order -> service.run("pay", consumer, order, "concert"));
        }

        awaitEffects("craw", "a", "b");
        awaitEffects("ctyped", "a", "b");
        assertThat(service.ask("active", "coff")).isEqualTo("false");
        awaitEffects("coff");
    }

    private void rejectsEventsThatWouldBeDroppedOrChanged() {
        assertThat(service.ask("count", name, "0")).contains("field eventId", "Counted");
        assertThat(service.ask("surrogate", name)).contains("unpaired surrogate");
        service.run("count", name, "1");
        assertThat(rows()).hasSize(1);
    }

    private void reportsACommitThatPostgresRollsBack() {
        assertThat(service.ask("swallow", name)).contains("transaction is aborted");
        assertThat(service.ask("swallow-before-commit", name)).contains("transaction is aborted");
        assertThat(rows()).isEmpty();

        pay("swallows", "good");
        service.run("start", name, "billing");
        awaitEffects(name, "good");
        awaitDeadLetter("use a savepoint");
    }

    private void countsATimeoutOfTheTransactionAsAnAttempt() {
        pay("slow");
        setIdleTimeout("1s");
        try {
            service.run("start", name, "billing");
            awaitDeadLetter("idle_in_transaction_session_timeout");
        } finally {
            setIdleTimeout("0");
        }
        pay("quick");
        awaitEffects(name, "quick");
    }

    private void setIdleTimeout(String time) {
        db.sql("ALTER DATABASE " + db.name + " SET idle_in_transaction_session_timeout = '" + time + "'");
        db.administer(
                "SELECT pg_terminate_backend(pid, 10000) FROM pg_stat_activity WHERE usename = 'app' AND datname = current_database()");
    }

    private void retriesVersionConflictsWithoutAnAttempt() {
        db.sql("INSERT INTO outbox (stream, message) SELECT 'order-" + name
                + "-' || n, '{\"eventId\":1}' FROM generate_series(1, 100) n");
        service.run("start", name, "counting");

        soon().untilAsserted(
                        () -> assertThat(db.one("SELECT total FROM counter")).isEqualTo("100"));
        assertThat(log.messages("failed:" + name)).isEmpty();
    }

    private void worksWithoutTheRightToEndSessions() {
        db.administer("REVOKE EXECUTE ON FUNCTION pg_terminate_backend FROM PUBLIC");
        try {
            service.run("start", name, "raw");
            pay("a");
            awaitEffects(name, "a");
            assertThat(service.printed()).containsOnlyOnce("Consumer " + name + " will wait for the open transactions");
        } finally {
            db.administer("GRANT EXECUTE ON FUNCTION pg_terminate_backend TO PUBLIC");
        }
    }

    private void letsTheMapperRejectAMissingAmount() {
        log.append("order-" + name, "{\"type\":\"paid\",\"order\":\"a\",\"amount\":5}", 2, 30_000);
        service.run("start", name, "billing");
        pay("b");

        awaitEffects(name, "b");
        awaitDeadLetter("is no Paid");
    }

    private void dropsEventsThatAreRewrittenUnderANewType() {
        pay("a", "b");
        Path backup = db.dump();
        try (JdbcService shipping = new JdbcService(next, BesideDatabase.postgres.newDatabase(), beside.cluster)) {
            shipping.inbox.consume(
                    next,
                    "order-" + next,
                    JdbcService.QUICK,
                    entry -> shipping.save(entry.message().replaceFirst(".*\"order\":\"(.).*", "$1")));
            service.run("start", name, "billing");
            soon().until(() -> shipping.effects().size() == 2);
            service.run("stop", name);

            db.restore(backup);
            soon().untilAsserted(() ->
                    assertThat(db.one("SELECT lost FROM outbox_status")).isEqualTo("2"));
            service.run("start", name, "renamed");
            pay("c");

            soon().untilAsserted(() -> assertThat(shipping.effects()).containsExactly("a", "b", "c"));
            assertThat(log.messages("order-" + next)).hasSize(5);
        }
    }

    /** The restore moves Ada to a lower offset, and both of Bea's accounts to higher ones. */
    private void holdsWhatARestoredLogHolds() {
        soon().until(() -> "0".equals(db.one("SELECT unsent FROM outbox_status")));
        db.sql("DELETE FROM outbox");
        service.run("start", name, "copying");
        service.run("start", name + "-plain", "upserting");
        service.run("pay", name + "-bea", "first");
        awaitCopies("first");
        service.run("erase", name + "-bea");
        service.run("pay", name + "-bea", "second");
        awaitCopies("second");
        long afterBea = log.end();
        log.post("/api/v1/append", LogClient.bulk("other", 500, 2));
        service.run("pay", name + "-ada", "ada");
        service.run("pay", name + "-bea", "typo");
        awaitCopies("second", "ada", "typo");

        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
        log.post("/api/v1/append", LogClient.bulk("other", (int) afterBea + 50, 2));
        embedded(beside.commands.outbox(db.url(), "--once --resend " + db.one("SELECT next_offset FROM outbox_state")))
                .output();
        post(log, "erase", "{'streams':'order-" + name + "-ada'}");
        awaitCopies("second", "typo");

        post(log, "erase", "{'offset':" + db.one("SELECT log_offset FROM outbox WHERE message LIKE '%typo%'") + "}");
        awaitCopies("second");
    }

    private void awaitCopies(String... expected) {
        awaitEffects(name, expected);
        awaitEffects(name + "-plain", expected);
    }

    /** The EJB's start ends only after the handler has had the waiting event. */
    private void hasTheContextWhileAnEjbStarts() throws IOException {
        for (String client : List.of("injected", "own")) {
            String consumer = name + "-" + client;
            log.append("order-" + consumer, "waiting", 2, 30_000);

            service.restartOnceWith("EARLY_CLIENT", client);
            log.append("order-" + consumer, "later", 2, 30_000);

            assertThat(log.messages("failed:" + consumer)).isEmpty();
            awaitEffects(consumer, "waiting", "later");
        }
    }

    private void namesTheRemedyBehindAPooler() throws IOException {
        service.restartWith(
                "DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + BesideDatabase.postgres.startPooler() + "/" + db.name);
        IntStream.range(0, 30).forEach(order -> log.append("order-" + name, "" + order, 2, 30_000));
        service.run("start", name, "raw");
        soon().untilAsserted(() ->
                assertThat(service.printed()).containsPattern("Consumer " + name + " .*max_prepared_statements"));
    }

    private void countsATimeoutOfThePoolerAsAnAttempt() throws IOException {
        int pooler = BesideDatabase.postgres.startPooler("idle_transaction_timeout = 1");
        service.restartWith(
                "DATABASE_URL", "jdbc:postgresql://127.0.0.1:" + pooler + "/" + db.name + "?prepareThreshold=0");
        pay("slow");

        service.run("start", name, "billing");

        awaitDeadLetter("idle_transaction_timeout");
        pay("quick");
        awaitEffects(name, "quick");
    }

    private void namesTheRemedyForAStrictPool() throws IOException {
        service.restartWith("QUARKUS_DATASOURCE_JDBC_TRANSACTION_REQUIREMENT", "strict");
        service.run("start", name, "raw");
        awaitHealth("consumer:" + name, "transaction-requirement");
    }

    private void pay(String... orders) {
        Stream.of(orders).forEach(order -> service.run("pay", name, order));
    }

    private List<String> rows() {
        return db.sql("SELECT message FROM outbox WHERE stream = 'order-" + name + "'");
    }

    private void awaitEffects(String consumer, String... expected) {
        soon().untilAsserted(() -> assertThat(
                        db.sql("SELECT text FROM effects WHERE consumer = '" + consumer + "' ORDER BY n"))
                .containsExactly(expected));
    }

    private void awaitPosition(String consumer) {
        soon().untilAsserted(() ->
                assertThat(log.get("/api/v1/consumers/" + consumer).body()).contains("\"count\":0"));
    }

    private void awaitHealth(String... parts) {
        soon().untilAsserted(() -> assertThat(service.ask("health")).contains(parts));
    }

    private void awaitDeadLetter(String error) {
        soon().untilAsserted(() -> assertThat(log.messages("failed:" + name))
                .singleElement()
                .asString()
                .contains(error));
    }
}
