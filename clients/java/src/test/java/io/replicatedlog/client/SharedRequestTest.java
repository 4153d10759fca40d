package io.replicatedlog.client;

import static io.replicatedlog.client.ScriptedNodes.problem;
import static io.replicatedlog.client.ScriptedNodes.storedAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Independent appends in one request. */
class SharedRequestTest extends AppenderFixture {

    private static final AppendOptions OPTIONS = new AppendOptions();
    private static final String WAIT = ",\"w\":\"majority\",\"timeoutMs\":3750";
    private static final String SKIPPED = problem(424, "skipped", "no");

    private Sent first;

    /** Lets the next appends wait, so that they can share a request. */
    @BeforeEach
    void startRequest() {
        start(false);
    }

    private void start(boolean endsAfterFailure) {
        appender = appender(
                new Appender.Limits(10_000, 1 << 20, 10_000, 1 << 20, TIMEOUT_MS, endsAfterFailure),
                nodes.completions());
        append("first");
        first = nodes.next();
    }

    private CompletableFuture<Appended> keyed(String key) {
        return append(key, OPTIONS.key(key));
    }

    private Sent nextRequest() {
        first.stored(0);
        return nodes.next();
    }

    @Test
    void shouldSendEachKindOfAppendAsALineInTheOrderOfTheCalls() {
        LogClient log = new LogClient(new LogWriter(appender, 100, 0), null, null);
        append("a", OPTIONS.key("k\\1").since(3));
        append("b");
        CompletableFuture<Appended> c = append("c");
        append("d", "s", OPTIONS);
        append("e", "s", OPTIONS.expectedEmpty());
        log.appendAll(new AtomicAppend().add("t", "f").expect("t", new Bookmark("old", 7)));
        append("g", OPTIONS.expectedEnd(9));
        keyed("later");

        Sent sent = nextRequest();

        assertThat(sent.request().path()).isEqualTo("/api/v1/appends");
        assertThat(sent.body().replace(WAIT, "").replace('"', '\'').lines())
                .containsExactly(
                        "{'messages':['a'],'key':'k\\\\1','since':3}",
                        "{'messages':['b','c'],'key':'key2'}",
                        "{'messages':['d'],'stream':'s','key':'key3'}",
                        "{'messages':['e'],'stream':'s','expect':{'s':null},'key':'key4'}",
                        "{'entries':[{'stream':'t','messages':['f']}],'expect':{'t':7},'key':'key5','logId':'old'}",
                        "{'messages':['g'],'key':'key6','expectEnd':9}");
        sent.answerLines(storedAt(1), storedAt(2), storedAt(4), storedAt(5), storedAt(6), storedAt(7));
        assertThat(c.join().offset()).isEqualTo(3);
    }

    @Test
    void shouldLookForThePrimaryNowAndThen() {
        List.of("a", "b").forEach(this::keyed);
        Sent forwarded = nextRequest();
        List.of("c", "d", "e").forEach(this::keyed);
        nodes.advance(BatchQueue.SHARED_MS);
        forwarded.answerLines(storedAt(1), storedAt(2));

        nodes.next().answer(307, "");
        nodes.next().stored(3);

        Sent direct = nodes.next();
        assertThat(direct.isShared()).isTrue();
        assertThat(direct.node()).isNotEqualTo(forwarded.node());
    }

    @Test
    void shouldKeepTheLimitOfLines() {
        for (int i = 0; i < 1_001; i++) {
            keyed("k" + i);
        }

        assertThat(nextRequest().body()).hasLineCount(1_000);
    }

    @Test
    void shouldRepeatTheLinesFromTheFirstOpenOneOn() {
        List<CompletableFuture<Appended>> stages = List.of(keyed("a"), keyed("b"), keyed("c"), keyed("d"));
        nextRequest()
                .answerLines(
                        problem(422, "key-reused", "no"),
                        "{\"offset\":1,\"w\":2,\"acks\":1,\"satisfied\":false}",
                        problem(503, "read-only", "no"),
                        SKIPPED);
        assertThat(failure(stages.get(0))).isInstanceOf(RefusedException.class);

        Sent again = nodes.next();
        assertThat(again.body().lines().map(line -> line.contains("\"since\":1")))
                .containsExactly(true, false, false);
        again.answerLines(problem(503, "read-only", "no"), SKIPPED, SKIPPED);
        Sent elsewhere = nodes.next();
        assertThat(elsewhere.node()).isNotEqualTo(again.node());
        elsewhere.answerLines(storedAt(1), problem(412, "end-moved", "no"), storedAt(2));

        assertThat(stages.get(1).join().offset()).isEqualTo(1);
        assertThat(failure(stages.get(2))).isInstanceOf(RefusedException.class);
        assertThat(stages.get(3).join().offset()).isEqualTo(2);
    }

    @Test
    void shouldTellWhichLinesMayBeStoredAfterTheTimeout() {
        List<CompletableFuture<Appended>> stages = List.of(keyed("a"), keyed("b"));
        nextRequest().answerLines(problem(503, "outcome-unknown", "unknown"), SKIPPED);
        while (!stages.get(0).isDone()) {
            nodes.advance(1);
            if (!nodes.isQuiet()) {
                nodes.next().refuse(503, "read-only", "no");
            }
        }

        assertThat(failure(stages.get(0)))
                .isInstanceOfSatisfying(
                        OutcomeUnknownException.class,
                        unknown -> assertThat(unknown.since()).hasValue(1));
        assertThat(failure(stages.get(1))).isInstanceOf(UnavailableException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404})
    void shouldSendEachAppendAloneForAWhileIfThePathIsUnknown(int status) {
        List.of("a", "b", "c", "d").forEach(this::keyed);
        nextRequest().fail(new IOException("reset"));
        nodes.next().answer(status, "");

        Sent alone = nodes.next();
        assertThat(alone.request().key()).isEqualTo("a");
        assertThat(alone.request().isRepeated()).isTrue();
        alone.stored(1);
        nodes.advance(BatchQueue.UNSHARED_MS);
        nodes.next().stored(2);

        assertThat(nodes.next().body()).hasLineCount(2);
    }

    @Test
    void shouldSendFewerLinesIfTheRequestIsTooLarge() {
        List.of("a", "b", "c", "d").forEach(this::keyed);
        nextRequest().refuse(413, "too-large", "no");

        assertThat(nodes.next().body()).hasLineCount(2).contains("\"a\"", "\"b\"");
    }

    @Test
    void shouldLetNothingOvertakeARunThatMayHaveToBeSplit() {
        keyed("a");
        CompletableFuture<Appended> small = append("b");
        CompletableFuture<Appended> large = append("larger than any stored message");
        CompletableFuture<Appended> behind = keyed("c");

        nextRequest().answerLines(storedAt(1), problem(413, "too-large", "no"));
        nodes.next().stored(2);
        nodes.next().refuse(413, "too-large", "no");
        nodes.next().stored(3);

        assertThat(small.join().offset()).isEqualTo(2);
        assertThat(failure(large)).isInstanceOf(RefusedException.class);
        assertThat(behind.join().offset()).isEqualTo(3);
    }

    @Test
    void shouldShareNoRequestIfTheClientEndsAfterAFailure() {
        start(true);
        keyed("a");
        CompletableFuture<Appended> behind = keyed("b");
        Sent sent = nextRequest();
        sent.refuse(422, "key-reused", "no");

        assertThat(sent.body()).doesNotContain("\"b\"");
        assertThat(reason(behind)).isEqualTo(UnavailableException.Reason.EARLIER_APPEND);
    }

    @Test
    void shouldReportUnknownOutcomesIfLinesAreMissing() {
        List<CompletableFuture<Appended>> stages = List.of(keyed("a"), keyed("b"));

        nextRequest().answerLines(storedAt(1));

        assertThat(stages).allSatisfy(stage -> assertThat(failure(stage)).isInstanceOf(OutcomeUnknownException.class));
    }
}
