package io.replicatedlog.client;

import static io.replicatedlog.client.ScriptedNodes.problem;
import static io.replicatedlog.client.ScriptedNodes.storedAt;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.ScriptedNodes.Sent;
import io.replicatedlog.client.UnavailableException.Reason;
import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.threads.CallStage;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpConnectTimeoutException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the client sends and reports depends on all attempts of a call, not only on the last one. */
class EarlierAttemptsTest extends AppenderFixture {

    private static final AppendOptions OPTIONS = new AppendOptions();
    private static final NodeRequest REWIND = NodeRequest.change(NodeRequest.CONSUMERS + "/a/rewind", new byte[0]);

    /** An end of an attempt that allows a retry. */
    enum Fate {
        NO_CONNECTION(false, sent -> sent.fail(new ConnectException())),
        CONNECT_TIMEOUT(false, sent -> sent.fail(new HttpConnectTimeoutException("late"))),
        REJECTED(false, sent -> sent.refuse(503, "read-only", "no")),
        RESET(true, sent -> sent.fail(new IOException("reset"))),
        BAD_GATEWAY(true, sent -> sent.answer(502, "")),
        UNKNOWN(true, sent -> sent.refuse(503, "outcome-unknown", "unknown"));

        private final boolean mayStore;
        private final Consumer<Sent> end;

        Fate(boolean mayStore, Consumer<Sent> end) {
            this.mayStore = mayStore;
            this.end = end;
        }
    }

    static Stream<Arguments> twoFates() {
        return Stream.of(Fate.values())
                .flatMap(first -> Stream.of(Fate.values()).map(later -> Arguments.of(first, later)));
    }

    @ParameterizedTest
    @MethodSource("twoFates")
    void shouldReportAnUnknownOutcomeAtTheTimeoutOnlyIfAnAttemptMayBeStored(Fate first, Fate later) {
        CompletableFuture<Appended> stage = append("a");

        first.end.accept(nodes.next());
        repeatUntilDone(stage, later);

        assertThat(failure(stage))
                .isInstanceOf(
                        first.mayStore || later.mayStore ? OutcomeUnknownException.class : UnavailableException.class);
    }

    @ParameterizedTest
    @MethodSource("twoFates")
    void shouldReportARejectionOnlyIfNoAttemptMayBeStored(Fate first, Fate second) {
        boolean mayBeStored = first.mayStore || second.mayStore;
        CompletableFuture<Appended> stage = append("a");
        first.end.accept(nodes.next());
        second.end.accept(nodes.awaitNext());

        Sent last = nodes.awaitNext();
        last.refuse(403, "forbidden", "no");

        assertThat(last.request().isRepeated()).isEqualTo(mayBeStored);
        assertThat(failure(stage)).isInstanceOf(mayBeStored ? OutcomeUnknownException.class : RefusedException.class);
    }

    @ParameterizedTest
    @MethodSource("twoFates")
    void shouldReportTheRejectionOfALineOnlyIfNoAttemptMayBeStored(Fate first, Fate second) {
        append("first");
        keyed("a");
        CompletableFuture<Appended> stage = keyed("b");
        nodes.next().refuse(400, "invalid-message", "no"); // so the client knows no end of the log
        first.end.accept(nodes.next());
        second.end.accept(nodes.awaitNext());

        nodes.awaitNext().answerLines(storedAt(0), problem(403, "forbidden", "no"));

        assertThat(failure(stage))
                .isInstanceOf(
                        first.mayStore || second.mayStore ? OutcomeUnknownException.class : RefusedException.class);
    }

    @ParameterizedTest
    @CsvSource({"no, false", "unknown, true"})
    void shouldRememberWhatARejectedSharedRequestMayHaveStored(String appended, boolean mayBeStored) {
        append("first");
        CompletableFuture<Appended> stage = keyed("a");
        keyed("b");
        nodes.next().stored(0);
        nodes.next().refuse(409, "conflict", appended);

        Sent alone = nodes.next();
        alone.refuse(403, "forbidden", "no");

        assertThat(alone.request().isRepeated()).isEqualTo(mayBeStored);
        assertThat(failure(stage)).isInstanceOf(mayBeStored ? OutcomeUnknownException.class : RefusedException.class);
    }

    @Test
    void shouldSendNothingBehindARejectedRetryWhoseFirstAttemptMayStillArrive() {
        append("a");
        CompletableFuture<Appended> behind = append("b");
        nodes.next().fail(new IOException("reset"));

        nodes.awaitNext().refuse(403, "forbidden", "no");

        assertThat(reason(behind)).isEqualTo(Reason.EARLIER_APPEND);
        assertThat(nodes.isQuiet()).isTrue();
    }

    @Test
    void shouldAddNoMessageToABatchThatWasSent() {
        append("first");
        keyed("a");
        append("sent");
        nodes.next().stored(0);
        nodes.next().fail(new IOException("reset"));
        nodes.awaitNext().answer(404, "");

        append("new");
        nodes.next().stored(1);

        Sent again = nodes.next();
        assertThat(again.request().key()).isEqualTo("key2");
        assertThat(HttpNode.messages(again.body())).containsExactly("sent");
    }

    /** The halves would get new keys, and the log would store them again. */
    @Test
    void shouldNotSplitABatchThatWasSentWhenRequestsShrink() {
        Pace pace = new Pace(1_000, TIMEOUT_MS, ScriptedNodes.ANSWER_TIMEOUT_MS);
        BatchQueue queue = new BatchQueue(LIMITS, pace);
        MessageBatch batch = queue.newBatch(OPTIONS, 0);
        batch.add(new byte[100], "", new CallStage<>(nodes.completions()));
        batch.add(new byte[100], "", new CallStage<>(nodes.completions()));
        batch.seal(() -> "key", OptionalLong.empty());

        pace.limitTo(100);

        assertThat(queue.take(0)).containsExactly(batch);
    }

    /** The log may have stored a key of the application long ago, and a failover can lower an uncommitted end. */
    @ParameterizedTest
    @CsvSource({"true, 3, 8", "true, 20, 21", "false, 3, 4", "false, 20, 21"})
    void shouldRetrySinceTheLatestKnownEnd(boolean hasOwnKey, long offset, long since) {
        AppendOptions oneNode = OPTIONS.w(WriteConcern.of(1));
        append("a", oneNode);
        nodes.next().stored(7);
        append("b", hasOwnKey ? oneNode.key("b") : oneNode);
        nodes.next().stored(offset);

        append("c", oneNode);
        nodes.next().fail(new IOException("reset"));

        assertThat(nodes.awaitNext().request().since()).hasValue(since);
    }

    /** A change of a consumer has no key. */
    @ParameterizedTest
    @EnumSource
    void shouldRetryAChangeOfAConsumerOnlyIfItHadNoEffect(Fate fate) {
        CompletableFuture<Reply> reply = call(REWIND).send();

        fate.end.accept(nodes.next());

        if (fate.mayStore) {
            assertThat(failure(reply)).isInstanceOf(OutcomeUnknownException.class);
            assertThat(nodes.isQuiet()).isTrue();
        } else {
            assertThat(nodes.awaitNext().request()).isEqualTo(REWIND);
        }
    }

    @Test
    void shouldTellAStartingNodeFromAnUnknownConsumer() {
        CompletableFuture<Reply> reply = call(REWIND).send();

        nodes.next().answer(404, "");
        nodes.awaitNext().answer(404, "{\"type\":\"urn:replicated-log:problem:not-found\",\"status\":404}");

        assertThat(failure(reply)).isInstanceOf(RefusedException.class);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeverReportAnUnknownOutcomeForARead(Fate fate) {
        Call timedOut = call(NodeRequest.read(NodeRequest.CONSUMERS));
        CompletableFuture<Reply> late = timedOut.send();
        repeatUntilDone(late, fate);
        CompletableFuture<Reply> rejected =
                call(NodeRequest.read(NodeRequest.CONSUMERS)).send();
        fate.end.accept(nodes.awaitNext());
        nodes.awaitNext().refuse(403, "forbidden", "no");

        assertThat(failure(late)).isInstanceOf(UnavailableException.class);
        assertThat(failure(rejected)).isInstanceOf(RefusedException.class);
        assertThat(timedOut.exception(new IllegalStateException("not JSON"))).isInstanceOf(UnavailableException.class);
    }

    @Test
    void shouldSendTheLastEntryOfAConditionAloneAndInASharedRequest() {
        Bookmark read = new Bookmark("log", 8).withLastEntry(new Position(7, 2));
        append("a", "s", OPTIONS.expectedEnd(read));
        append("b", "t", OPTIONS.expectedEnd(read));
        keyed("c");

        Sent alone = nodes.next();
        alone.stored(8);
        Sent shared = nodes.next();

        assertThat(shared.isShared()).isTrue();
        assertThat(List.of(alone, shared))
                .extracting(sent -> sent.request().lastEntry())
                .containsOnly("7@2");
        assertThat(alone.request().expectedEnd()).as("the end of the whole log").isEmpty();
    }

    private CompletableFuture<Appended> keyed(String key) {
        return append(key, OPTIONS.key(key));
    }

    private Call call(NodeRequest request) {
        return new Call(nodes.nodes(), request, nodes.nowMs() + TIMEOUT_MS);
    }

    /** Leaves no attempt pending when the timeout expires. */
    private void repeatUntilDone(CompletableFuture<?> stage, Fate fate) {
        for (long ms = 0; ms < TIMEOUT_MS && !stage.isDone(); ms++) {
            while (!nodes.isQuiet()) {
                fate.end.accept(nodes.next());
            }
            nodes.advance(1);
        }
    }
}
