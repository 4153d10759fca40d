package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.trace.SpanContext;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Revocations;
import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.api.append.SampleCluster.Fault;
import io.replicatedlog.api.forward.AppendForwarder;
import io.replicatedlog.api.forward.ForwardedRequest;
import io.replicatedlog.http.ClientHeap;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.Shutdown;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.runtime.ReadOnlyMode;
import jakarta.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The conditions, the rights and the writer of an append are the same on every way to the primary.
 *
 * <p>A request is a path, a body with single quotes, and headers separated by {@code &}. Its token is that of the writer ann, unless it
 * has another one.
 */
@Tag("slow")
class AppendPathsTest {

    private static final String OTHER_LOG = "00000000-0000-0001-0000-000000000017";
    private static final UUID PARENT_LOG = new UUID(1, 0x16);
    private static final String PLAIN = "{'message':'m'}";
    private static final String OTLP = "{'resourceLogs':[{'scopeLogs':[{'logRecords':[{}]}]}]}";

    private SampleCluster cluster;

    enum Way {
        PRIMARY,
        ALONE,
        SHARED,
        HELD
    }

    /** The stream $S has one entry, whose key is $S and which ends the log at $END. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            append     | {'message':'m'}                                    | If-Match: "$END"                  | stored
            append     | {'message':'m'}                                    | If-Match: "0"                     | end-moved
            append     | {'message':'m'}                                    | If-Match: "0", "$END"             | stored
            append     | {'message':'m'}                                    | If-Match: "0", "9999"             | end-moved
            append     | {'message':'m'}                                    | If-Match: "x"                     | end-moved
            append     | {'message':'m'}                                    | If-Match: 0                       | invalid-condition
            append     | {'message':'m','expect':{'$S':$END}}               |                                   | stored
            append     | {'message':'m','expect':{'$S':$LAST}}              |                                   | end-moved
            append     | {'message':'m','expect':{'new':null,'$S':null}}    |                                   | end-moved
            append     | {'message':'m'}                                    | Idempotency-Key: $S               | key-reused
            append     | {'message':'m'}                                    | Idempotency-Since: 0              | invalid-condition
            append     | {'message':'m'}                                    | Log-Id: $LOG                      | stored
            append     | {'message':'m'}                                    | Log-Id: $OTHER                    | log-replaced
            append     | {'message':'m'}                                    | Log-Place: $END/$LOG              | stored
            append     | {'message':'m'}                                    | Log-Place: $END/$LOG,$END/$OTHER  | wrong-log
            append     | {'message':'m'}                                    | Log-Place: 0/$OTHER               | log-replaced
            append     | {'message':'m'}                                    | Log-Place: 5/$PARENT              | stored
            append     | {'message':'m'}                                    | Log-Place: 5/$PARENT & Log-Id: $PARENT | stored
            append     | {'message':'m'}                                    | Log-Place: 5/$PARENT & Log-Id: $OTHER | log-replaced
            append     | {'message':'m'}                                    | Log-Place: 6/$PARENT              | log-replaced
            append     | {'message':'m'}                                    | Log-Id: $PARENT                   | log-replaced
            streams/$S | {'message':'m'}                                    | Log-Place: 6/$PARENT              | log-replaced
            ingest/$S  | {}                                                 | Log-Place: 6/$PARENT              | log-replaced
            append     | {'message':'m'}                                    | Log-Last-Entry: $LAST@$EPOCH      | stored
            append     | {'message':'m'}                                    | Log-Last-Entry: $END@$EPOCH       | log-replaced
            append     | {'message':'m'}                                    | Log-Last-Entry: $LAST@1           | log-replaced
            append     | {'message':'m','w':4}                              |                                   | invalid-write-concern
            append     | {'message':'m','stream':'log:trims'}               |                                   | invalid-stream
            append     | {'entries':[{'message':'m'},{'stream':'log:trims','message':'m'}]} |                   | invalid-stream
            append     | {'message':'hello','stream':'consumer:b'}          |                                   | invalid-message
            append     | {'message':'hello','stream':'failed:b'}            |                                   | invalid-message
            append     | {'entries':[{'message':'m'},{'stream':'consumer:b','message':'hello'}]} |              | invalid-message
            append     | ~{'message':'hello','stream':'consumer:b'}         |                                   | invalid-message
            append     | {'message':'hello','stream':'consumer'}            |                                   | stored
            append     | {'message':'m'}                                    | Authorization: ann log-writer:$S  | forbidden
            append     | {'message':'m','stream':'$S'}                      | Authorization: ann log-writer:$S  | stored
            append     | {'message':'m','stream':'$S'}                      | Cookie: ann log-writer:$S         | stored
            append     | {'message':'m','stream':'$S'}                      | Cookie: ann log-reader:$S         | forbidden
            append     | {'entries':[{'stream':'$S','message':'m'},{'stream':'t','message':'m'}]} | Cookie: ann log-writer:$S | forbidden
            append     | {'message':'m','stream':'$S','expect':{'t':null}}  | Cookie: ann log-writer:$S         | forbidden
            append     | {'message':'m','stream':'$S','expect':{'t':null}}  | Cookie: ann log-writer:$S log-reader:t | stored
            append     | {'message':'m','stream':'$S'}                      | Cookie: ann log-writer:$S & If-Match: "$END" | forbidden
            append     | {'message':'m','stream':'$S'}                      | Cookie: ann log-writer:$S & Idempotency-Key: $S | stored
            append?w=4 | ~{'message':'m'}                                   |                                   | invalid-write-concern
            append     | ~{'message':'m'}                                   | If-Match: "0"                     | end-moved
            append     | ~{'message':'m','stream':'t'}                      | Cookie: ann log-writer:$S         | forbidden
            streams/$S | {'message':'m'}                                    | If-Match: "$END"                  | stored
            streams/$S | {'message':'m'}                                    | If-Match: "0", "$END"             | stored
            streams/$S | {'message':'m'}                                    | If-Match: "$LAST"                 | end-moved
            streams/$S | ~{'message':'m'}                                   | If-Match: "$LAST"                 | end-moved
            streams/$S | {'message':'m'}                                    | If-Match: *                       | invalid-condition
            streams/$S | {'message':'m'}                                    | If-Match: "x"                     | invalid-condition
            streams/$S | {'message':'m'}                                    | If-None-Match: *                  | end-moved
            streams/$S-new | {'message':'m'}                                | If-None-Match: *                  | stored
            streams/$S-new | {'message':'m'}                                | If-Match: "$LAST"                 | stored
            streams/$S | {'message':'m'}                                    | If-None-Match: "0"                | invalid-condition
            streams/$S | {'message':'m'}                                    | If-None-Match: * & If-Match: "$END" | invalid-condition
            streams/$S | {'message':'m'}                                    | Idempotency-Key: $S               | key-reused
            streams/$S | {'message':'m'}                                    | Log-Id: $OTHER                    | log-replaced
            streams/$S | {'message':'m'}                                    | Log-Last-Entry: $END@$EPOCH       | log-replaced
            streams/$S | {'message':'m','stream':'$S'}                      |                                   | stored
            streams/$S | {'message':'m','stream':'t'}                       |                                   | invalid-stream
            streams/$S | {'message':'m','expect':{'$S':$END}}               |                                   | invalid-stream
            streams/$S | {'message':'m'}                                    | Cookie: ann log-writer:$S & If-Match: "$END" | stored
            streams/$S | {'message':'m'}                                    | Cookie: ann log-writer:t          | forbidden
            streams/a* | {'message':'m'}                                    |                                   | invalid-stream
            streams/log:trims | {'message':'m'}                             |                                   | invalid-stream
            streams/consumer:b | {'message':'hello'}                        |                                   | invalid-message
            streams/consumer:b | {'messages':['hello','{\\'deleted\\':true}']} |                                | invalid-message
            streams/consumer:b | {'data':{'streams':'s','next':-1}}         |                                   | invalid-message
            streams/consumer:b | {'data':{'streams':'s','next':0}}          |                                   | stored
            streams/consumer:b | {'data':{'deleted':true}}                  |                                   | stored
            streams/failed:b | {'message':'hello'}                          |                                   | invalid-message
            streams/failed:b | {'data':{'stream':'s','offset':0}}           |                                   | stored
            ingest/consumer:b | {}                                          |                                   | invalid-message
            ingest/consumer:b/v1/logs | $OTLP                               |                                   | invalid-message
            ingest/failed:b | hello                                         |                                   | invalid-message
            ingest/$S  | {'ratio':NaN}                                      |                                   | stored
            ingest/$S?invalid=refuse | {'ratio':NaN}                        |                                   | bad-request
            ingest/$S  | {}                                                 | Cookie: ann log-writer:$S         | stored
            ingest/$S  | {}                                                 | Cookie: ann log-writer:t          | forbidden
            ingest/$S  | {}                                                 | Idempotency-Key: $S               | key-reused
            ingest/$S  | {}                                                 | Log-Last-Entry: $END@$EPOCH       | log-replaced
            ingest/$S  | {}                                                 | Origin: https://elsewhere         | forbidden
            ingest/$S?w=4 | {}                                              |                                   | invalid-write-concern
            ingest/log:trims | {}                                           |                                   | invalid-stream
            ingest/$S/v1/logs | $OTLP                                       | Cookie: ann log-writer:t          | forbidden
            ingest/$S/v1/logs | $OTLP                                       | Idempotency-Key: $S               | key-reused
            ingest/$S/v1/logs | $OTLP                                       | Origin: https://elsewhere         | forbidden
            ingest/a*/v1/logs | $OTLP                                       |                                   | invalid-stream
            """)
    void shouldDecideTheSameOnEveryWay(String path, String body, String headers, String outcome) {
        start("replicatedlog.keep", "1d");
        cluster.primary.node.storage().identity().update(own -> own.descending(Lineage.NONE.forked(PARENT_LOG, 5)));
        for (Way way : Way.values()) {
            String stream = "s" + way;
            assertThat(send(Way.PRIMARY, request("streams/" + stream, "{'message':'0'}", "Idempotency-Key: " + stream)))
                    .isEqualTo("stored");
            long end = cluster.end();

            String found = send(way, request(fill(path, stream), fill(body, stream), fill(headers, stream)));

            assertThat(found).as("%s", way).isEqualTo(outcome);
            assertThat(cluster.entries(end))
                    .as("%s", way)
                    .map(Entry::writer)
                    .isEqualTo("stored".equals(outcome) ? List.of("ann") : List.of());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ,'expectEnd':$END                 |                             | stored
            ,'expectEnd':0                    |                             | end-moved
            ,'expectEnd':-1                   |                             | invalid-condition
            ,'expectEnd':'$END'               |                             | invalid-condition
            ,'expect':{'$S':$LAST}            |                             | end-moved
            ,'key':'$S'                       |                             | key-reused
            ,'key':' $S~','since':0           |                             | stored
            ,'key':''                         |                             | invalid-condition
            ,'key':17                         |                             | invalid-condition
            ,'key':'\\u001fbob\\u001fk'       |                             | invalid-condition
            ,'key':'\\u007f'                  |                             | invalid-condition
            ,'since':0                        |                             | invalid-condition
            ,'logId':'$LOG'                   |                             | stored
            ,'logId':'$OTHER'                 |                             | log-replaced
            ,'logId':'$PARENT'                | Log-Place: 5/$PARENT        | stored
            ,'logId':'$PARENT'                |                             | log-replaced
            ,'logId':null                     |                             | bad-request
            ,'stream':'log:trims'             |                             | invalid-stream
            ,'stream':'consumer:b'            |                             | invalid-message
            ,'stream':'failed:b'              |                             | invalid-message
            ,'stream':'$S'                    | Cookie: ann log-writer:$S   | stored
            ,'stream':'t'                     | Cookie: ann log-writer:$S   | forbidden
            ,'stream':'$S','expectEnd':$END   | Cookie: ann log-writer:$S   | forbidden
            ,'stream':'$S','expect':{'t':0}   | Cookie: ann log-writer:$S   | forbidden
                                              | Log-Last-Entry: $END@$EPOCH | log-replaced
                                              | Idempotency-Key: k          | invalid-condition
                                              | Idempotency-Since: 0        | invalid-condition
                                              | Log-Id: $LOG                | invalid-condition
            """)
    void shouldDecideTheSameInLinesAndInAnArray(String members, String headers, String outcome) {
        String append = "{'message':'m'" + (members == null ? "" : members) + "}";

        shouldDecideTheSameOnEveryWay("appends", "~" + append, headers, outcome);
        shouldDecideTheSameOnEveryWay("appends", "[" + append + "]", headers, outcome);
    }

    /** The first line fails, beside an append that waits. Only if its client repeats it must the second line not overtake it. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'key':'first'            | key-reused stored
            'key':'k','since':0      | key-forgotten stored
            'expectEnd':0            | end-moved stored
            'expect':{'first':null}  | end-moved stored
            'logId':'$OTHER'         | log-replaced stored
            'stream':'second'        | too-many-streams stored
            'w':4                    | invalid-write-concern stored
            'w':3                    | too-many-waiting skipped
            """)
    void shouldSkipTheLinesBehindOneThatMustBeRepeated(String members, String outcomes) {
        cluster = new SampleCluster(Map.of(
                "replicatedlog.max-streams", "1",
                "replicatedlog.idempotency-ms", "5000",
                "replicatedlog.max-waiting-appends", outcomes.endsWith("skipped") ? "1" : "9"));
        send(Way.PRIMARY, request("streams/first", "{'message':'0'}", "Idempotency-Key: k"));
        cluster.time.advance(7_000);
        send(Way.PRIMARY, request("streams/first", "{'message':'0'}", "Idempotency-Key: first"));
        cluster.cutOff(cluster.third);
        cluster.primary.post(request("append", "{'message':'waits','w':3}", ""));
        String lines = fill("~{'message':'m'," + members + "}\n{'message':'m','w':1}", "");

        Answer answer = cluster.await(cluster.secondary.post(request("appends", lines, "")));

        assertThat(new String(answer.body(), UTF_8).lines())
                .map(line -> outcome(new Answer(200, Map.of(), utf8(line))))
                .containsExactly(outcomes.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"1000, 1, stored", "1001, 1, too-large", "2, 600, stored", "2, 601, too-large"})
    void shouldLimitTheLinesAndTheirMessages(int lines, int messages, String outcome) {
        start("replicatedlog.max-batch-entries", "1200");
        String line = "{'messages':[" + "'m',".repeat(messages - 1) + "'m']}\n";

        Answer answer = cluster.await(cluster.secondary.post(request("appends", "~" + line.repeat(lines), "")));

        assertThat(answer.status()).isEqualTo("stored".equals(outcome) ? 200 : 413);
        assertThat(cluster.end()).isEqualTo("stored".equals(outcome) ? (long) lines * messages : 0);
    }

    @ParameterizedTest
    @CsvSource({"200, stored", "201, invalid-condition"})
    void shouldLimitAKeyOnEveryRoute(int length, String outcome) {
        start();
        String header = "Idempotency-Key: " + "k".repeat(length - 1);

        assertThat(Stream.of(
                        request("append", PLAIN, header + 1),
                        request("ingest/s", "{}", header + 2),
                        request("appends", "~{'message':'m','key':'" + "k".repeat(length) + "'}", "")))
                .map(request -> send(Way.ALONE, request))
                .containsOnly(outcome);
    }

    /** The third node is down, so only the time-out ends the wait. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            append                         | {'message':'m','w':3,'timeoutMs':50}       | late
            append                         | {'message':'m','w':2,'timeoutMs':50}       | stored
            append?w=all&timeoutMs=50      | ~{'message':'m'}                           | late
            streams/s                      | {'message':'m','w':'all','timeoutMs':50}   | late
            streams/s?w=3&timeoutMs=50     | ~{'message':'m'}                           | late
            appends                        | [{'message':'m','w':3,'timeoutMs':50}]     | late
            ingest/s?w=3&timeoutMs=50      | {}                                         | outcome-unknown
            """)
    void shouldWaitForTheWriteConcernOnEveryWay(String path, String body, String outcome) {
        start();
        cluster.cutOff(cluster.third);
        for (Way way : Way.values()) {
            assertThat(send(way, request(path, body, ""))).as("%s", way).isEqualTo(outcome);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseARepeatWhoseKeyMayBeForgotten(Way way) {
        start("replicatedlog.idempotency-ms", "1000");
        send(Way.PRIMARY, request("append", PLAIN, "Idempotency-Key: a"));
        cluster.time.advance(3_000);
        String repeat = "Idempotency-Key: a & Idempotency-Since: 0";

        assertThat(Stream.of(
                        request("append", PLAIN, repeat),
                        request("streams/s", PLAIN, repeat),
                        request("appends", "~{'message':'m','key':'a','since':0}", "")))
                .map(request -> send(way, request))
                .containsOnly("key-forgotten");
    }

    /** Two appends precede the first attempt. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            append    | {'message':'m'}                | Idempotency-Key: k                        | stored          | Since=[2]
            append    | {'message':'m'}                | Idempotency-Key: k & Idempotency-Since: 1 | stored          | Since=[1]
            append    | {'message':'m'}                | Idempotency-Key: k & If-Match: "2"        | stored          | If-Match=["2"]
            streams/s | {'message':'m'}                | Idempotency-Key: k & If-None-Match: *     | stored          | If-None-Match=[*]
            appends   | [{'message':'m','key':'k','expectEnd':2,'logId':'$LOG'}] |                 | stored          | "since":2,"expectEnd":2,"logId"
            ingest/s  | {}                             |                                           | stored          | Since=[2]
            append    | {'message':'m'}                |                                           | outcome-unknown |
            appends   | [{'message':'m'}]              |                                           | outcome-unknown |
            """)
    void shouldRepeatAnAppendAfterALostAnswerOnlyWithItsKey(
            String path, String body, String headers, String outcome, String repeated) {
        startWithTwoEntries();
        cluster.faults.add(Fault.LOST_ANSWER);

        assertThat(send(Way.ALONE, request(path, fill(body, ""), headers))).isEqualTo(outcome);

        assertThat(cluster.entries(2)).map(Entry::writer).containsExactly("ann");
        assertThat(cluster.forwarded.subList(1, cluster.forwarded.size()))
                .map(again -> again.headers() + new String(again.body(), UTF_8))
                .hasSize(repeated == null ? 0 : 1)
                .allSatisfy(again -> assertThat(again).contains(repeated));
    }

    /** The first attempt is stored, but its response is lost. All later ones store nothing. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            append           | {'message':'m'}              | Idempotency-Key: k
            append           | ~{'message':'m'}             | Idempotency-Key: k
            streams/s        | {'message':'m'}              | Idempotency-Key: k
            appends          | ~{'message':'m','key':'k'}   |
            appends          | [{'message':'m','key':'k'}]  |
            ingest/s         | {}                           |
            ingest/s/v1/logs | $OTLP                        |
            """)
    void shouldNeverDenyAnAppendThatAnEarlierAttemptMayHaveStored(String path, String body, String headers) {
        List<Runnable> obstacles = List.of(
                () -> cluster.faults.addAll(Collections.nCopies(1_000, Fault.NO_CONNECTION)),
                () -> cluster.primary.beans.get(ReadOnlyMode.class).enter(ReadOnlyMode.Cause.DISK, "a test"),
                () -> cluster.primary.beans.get(ReadOnlyMode.class).enter(ReadOnlyMode.Cause.TRANSFER, "a test"),
                () -> cluster.secondary.beans.get(Shutdown.class).refuseRequests());
        for (Runnable obstacle : obstacles) {
            startWithTwoEntries();
            cluster.faults.add(Fault.LOST_ANSWER);
            CompletableFuture<Answer> answer = cluster.secondary.post(request(path, fill(body, ""), headers));
            cluster.time.advance(0);
            assertThat(cluster.end()).isEqualTo(3);

            obstacle.run();

            JsonObject problem = json(cluster.await(answer));
            assertThat(problem.getString("appended", "")).as("%s", problem).isEqualTo("unknown");
            assertThat(cluster.end()).isEqualTo(3);
        }
    }

    /** The first primary never answers. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStoreAHeldAppendOnceAtTheSuccessor(boolean hasKey) {
        startWithTwoEntries();
        cluster.cutOff(cluster.primary);
        cluster.faults.add(Fault.SILENCE);

        String outcome = send(Way.ALONE, request("append", PLAIN, hasKey ? "Idempotency-Key: k" : ""));

        assertThat(outcome).isEqualTo(hasKey ? "stored" : "outcome-unknown");
        assertThat(cluster.third.node.storage().log().end()).isEqualTo(hasKey ? 3 : 2);
    }

    /** Two appends are under way when two more arrive: the first of these, and the one of the row. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'message':'m'}       |                            | {'message':'m'}                |                            | true
            {'message':'m'}       |                            | {'message':'m'}                | Idempotency-Key: k         | true
            {'message':'m'}       |                            | {'message':'m'}                | If-Match: "0"              | true
            {'message':'m'}       |                            | {'message':'m'}                | Authorization: bob log-writer | false
            {'message':'m'}       | Cookie: ann log-writer     | {'message':'m'}                | Cookie: bob log-writer     | false
            {'message':'m'}       |                            | {'message':'m','w':1}          |                            | false
            {'message':'m'}       |                            | {'message':'m','timeoutMs':99} |                            | false
            {'message':'m'}       |                            | {'message':'m'}                | Log-Last-Entry: start      | false
            {'message':'m','w':3} |                            | {'message':'m','w':3}          |                            | true
            {'message':'m','w':3} |                            | {'message':'m','w':3}          | Idempotency-Key: k         | false
            {'message':'m','w':3} |                            | {'message':'m','w':3}          | If-Match: "0"              | false
            {'message':'m','w':3} |                            | {'message':'m','w':3,'expect':{'s':0}} |                    | false
            {'message':'m','w':1} |                            | {'message':'m','w':1}          | Idempotency-Key: k         | true
            {'message':'m','w':1} |                            | {'message':'m','w':1}          | If-Match: "0"              | false
            """)
    void shouldShareARequestOnlyAmongAppendsThatWaitAlike(
            String firstBody, String firstHeaders, String body, String headers, boolean isShared) {
        start();
        ForwardedRequest first = request("append", firstBody, firstHeaders);

        Stream.of(first, first, first, request("append", body, headers))
                .map(cluster.secondary::post)
                .toList()
                .forEach(cluster::await);

        assertThat(cluster.forwarded).hasSize(isShared ? 3 : 4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ingest/s | webhook-id: 1                      | ingest/s | webhook-id: 1                        | 1
            ingest/s | X-GitHub-Delivery: 1               | ingest/s | X-GitHub-Delivery: 1                 | 1
            ingest/s | Idempotency-Key: "a \\\\ b"        | ingest/s | Idempotency-Key: "a \\\\ b"          | 1
            ingest/s | Idempotency-Key: "a\\"b"           | ingest/s | Idempotency-Key: "a\\"b"             | 1
            ingest/s | Idempotency-Key: k & webhook-id: 1 | ingest/s | Idempotency-Key: k & webhook-id: 2   | 1
            ingest/s | webhook-id: 1                      | ingest/s | webhook-id: 2                        | 2
            ingest/s | webhook-id: 1                      | ingest/t | webhook-id: 1                        | 2
            ingest/s | webhook-id:                        | ingest/s | webhook-id:                          | 2
            ingest/s |                                    | ingest/s |                                      | 2
            ingest/s | webhook-id: 1 & Cookie: ann log-writer:s | ingest/s | webhook-id: 1 & Cookie: bob log-writer:s | 2
            """)
    void shouldTellARepeatedDeliveryFromANewOne(
            String path, String headers, String laterPath, String laterHeaders, int deliveries) {
        start("replicatedlog.max-batch-entries", "2");
        String threeParts = "[1,1,1,1,1]";

        assertThat(send(Way.PRIMARY, request(path, threeParts, headers))).isEqualTo("stored");
        assertThat(send(Way.ALONE, request(laterPath, threeParts, laterHeaders)))
                .isEqualTo("stored");

        assertThat(cluster.end()).isEqualTo(5L * deliveries);
    }

    @ParameterizedTest
    @CsvSource({"log-writer, true", "log-writer:s log-reader:s, true", "log-writer:s log-reader:t, false"})
    void shouldNameTheEndOfAStreamOnlyToItsReaders(String roles, boolean isNamed) {
        start();
        cluster.append("s", "first");
        String token = "Cookie: ann " + roles;

        assertThat(Stream.of(
                        request("streams/s", PLAIN, "If-None-Match: * & " + token),
                        request("appends", "~{'message':'m','stream':'s','expect':{'s':0}}", token)))
                .map(request -> json(cluster.await(cluster.secondary.post(request))))
                .allMatch(problem -> problem.getInt("status") == 412 && problem.containsKey("end") == isNamed);
    }

    /** The filters have admitted the token. It was revoked while the body arrived, or the append was held. */
    @ParameterizedTest
    @EnumSource
    void shouldRefuseATokenThatIsRevokedAtEitherNode(Way way, @TempDir Path folder) throws IOException {
        start();
        Revocations ofAnn = Revocations.read(Files.writeString(folder.resolve("revoked"), "ann\n"));
        for (SampleServer server : List.of(cluster.secondary, cluster.primary)) {
            server.revocations = ofAnn;
            assertThat(Stream.of(
                            request("append", PLAIN, ""),
                            request("appends", "~" + PLAIN, ""),
                            request("ingest/s", "{}", "")))
                    .map(request -> send(server == cluster.secondary ? Way.ALONE : way, request))
                    .containsOnly("unauthorized");
            server.revocations = Revocations.NONE;
        }
        assertThat(cluster.end()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAConsumerFromTakingTheNameOfAMirror(Way way) {
        start();
        String position = "{'data':{'streams':'s','next':0%s}}";
        ForwardedRequest report =
                request("streams/consumer:m", position.formatted(",'mirror':true,'table':'t'"), "If-Match: \"0\"");
        assertThat(send(way, report)).isEqualTo("stored");

        assertThat(send(way, request("streams/consumer:m", position.formatted(""), "If-Match: \"1\"")))
                .isEqualTo("forbidden");

        assertThat(cluster.end()).isEqualTo(1);
    }

    @Test
    void shouldNotRefuseTheNameOfAMirrorForGoodWithoutAMajority() {
        start();
        cluster.append("consumer:m", "{'streams':'s','next':0,'mirror':true,'table':'t'}");
        cluster.time.advance(100);
        cluster.cutOff(cluster.primary);
        String position = "{'data':{'streams':'s','next':0}}";

        assertThat(send(
                        Way.PRIMARY,
                        request("streams/consumer:m", position, "If-Match: \"1\" & Replicated-Log-Forwarded: b")))
                .isEqualTo("read-only");
    }

    @ParameterizedTest
    @CsvSource({"TRANSFER, true", "DISK, false"})
    void shouldHoldAnAppendOnlyWhileTheLogIsBrieflyReadOnly(ReadOnlyMode.Cause cause, boolean isHeld) {
        start();
        ReadOnlyMode mode = cluster.primary.beans.get(ReadOnlyMode.class);
        mode.enter(cause, "a test");
        cluster.time.after(100, () -> mode.leave(cause));

        assertThat(send(Way.ALONE, request("append", PLAIN, ""))).isEqualTo(isHeld ? "stored" : "read-only");
    }

    @Test
    void shouldAcceptARecordOfATrimWithoutAMinimumAge() {
        start();

        assertThat(send(Way.PRIMARY, request("streams/log:trims", PLAIN, ""))).isEqualTo("stored");
    }

    @Test
    void shouldStoreNothingRightAfterAPauseOfThePrimary() {
        start();
        cluster.pause(cluster.primary.config.electionTimeoutMs());

        Answer answer = cluster.await(cluster.primary.post(request("append", PLAIN, "Replicated-Log-Forwarded: b")));

        assertThat(outcome(answer)).isEqualTo("read-only");
        assertThat(json(answer).getString(HeldAppends.CAUSE)).isEqualTo(HeldAppends.FAIL_OVER);
        assertThat(cluster.end()).isZero();
    }

    @Test
    void shouldStoreRightAfterAPauseOfTheOnlyNode() {
        cluster = SampleCluster.ofOneNode();
        cluster.pause(cluster.primary.config.electionTimeoutMs());

        assertThat(send(Way.PRIMARY, request("append", PLAIN, "Replicated-Log-Forwarded: b")))
                .isEqualTo("stored");
    }

    @Test
    void shouldHoldAnAppendOnlyWhileAnElectionCanSucceed() {
        start();
        cluster.cutOff(cluster.primary);
        cluster.cutOff(cluster.third);
        ForwardedRequest request = request("append", PLAIN, "");
        cluster.time.advance(30_000);

        assertThat(cluster.secondary.post(request))
                .isCompletedWithValueMatching(refusal -> "primary-unknown".equals(outcome(refusal)));
    }

    /** Each append counts as a hundredth of that, but all share one body. */
    @Test
    void shouldHoldAppendsInThreeQuartersOfTheHeapForClients() {
        start();
        cluster.pause(cluster.primary.config.electionTimeoutMs());
        byte[] body = new byte
                [(int) (cluster.primary.beans.get(ClientHeap.class).budget().bytes() / 4 * 3 / 100 / 2)];
        Submission submission = new Submission(
                new Submission.Sender(
                        null,
                        Permit.OPEN,
                        Map.of(),
                        SpanContext.getInvalid(),
                        false,
                        Optional.empty(),
                        Optional.empty()),
                AppendLine.readAll(request("appends", PLAIN, "").body(), cluster.primary.config),
                false,
                () -> new ForwardedRequest("/", Map.of(), body));
        Appends appends = cluster.primary.beans.get(Appends.class);

        assertThat(Stream.generate(() -> appends.submit(submission).toCompletableFuture())
                        .limit(110))
                .filteredOn(result -> !result.isDone())
                .hasSizeBetween(95, 100);
    }

    /** A final refusal of a deposed primary would make the client give up an append that the successor accepts. */
    @ParameterizedTest
    @ValueSource(strings = {"Log-Last-Entry: 9@9", "Log-Id: " + OTHER_LOG, "If-Match: \"9\"", "Idempotency-Key: first"})
    void shouldRefuseNothingForGoodWithoutAMajority(String condition) {
        startWithTwoEntries();
        cluster.cutOff(cluster.primary);

        Answer answer = cluster.await(
                cluster.primary.post(request("streams/s", PLAIN, condition + " & Replicated-Log-Forwarded: b")));

        assertThat(answer.status()).isEqualTo(503);
        assertThat(cluster.end()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "append?redirect=true", "streams/s", "appends", "ingest/s"})
    void shouldNeitherForwardNorHoldAForwardedRequest(String path) {
        start();

        CompletableFuture<Answer> answer =
                cluster.secondary.post(request(path, "~" + PLAIN, "Replicated-Log-Forwarded: c"));

        assertThat(answer).isCompletedWithValueMatching(refusal -> "primary-unknown".equals(outcome(refusal)));
        assertThat(cluster.forwarded).isEmpty();
    }

    /** A successor may lack the entries that are not committed, and store the first attempt in their place. */
    @Test
    void shouldRepeatAnAppendFromTheCommittedOffset() {
        startWithTwoEntries();
        cluster.append("s", "not yet committed");
        cluster.time.advance(1);
        assertThat(cluster.secondary.node.storage().log().end()).isEqualTo(3);
        cluster.faults.add(Fault.LOST_ANSWER);

        send(Way.ALONE, request("append", PLAIN, "Idempotency-Key: k"));

        assertThat(cluster.forwarded.get(1).headers()).containsEntry("Idempotency-Since", List.of("2"));
    }

    @Test
    void shouldRedirectToTheSameStreamAndQuery() {
        start();
        ForwardedRequest request = request("streams/s?redirect=true&w=3", "~" + PLAIN, "");

        assertThat(cluster.await(cluster.secondary.post(request)).headers())
                .containsEntry("Location", cluster.primary.config.url() + request.path());
        assertThat(cluster.end()).isZero();
        assertThat(send(Way.PRIMARY, request)).isEqualTo("stored");
    }

    @Test
    void shouldForwardNoMoreThanItsLimit() {
        start("replicatedlog.max-forwarded", "1");
        ForwardedRequest request = request("append", PLAIN, "");
        assertThat(List.of(send(Way.ALONE, request), send(Way.ALONE, request))).containsOnly("stored");
        cluster.faults.add(Fault.SILENCE);
        cluster.secondary.post(request);

        assertThat(send(Way.ALONE, request)).isEqualTo("too-many-waiting");
    }

    @Test
    void shouldDoubtWhatIsUnderWayAndForwardNoMoreWhenTheNodeStops() throws InterruptedException {
        start();
        ForwardedRequest request = request("append", PLAIN, "");
        cluster.faults.add(Fault.SILENCE);
        CompletableFuture<Answer> underWay = cluster.secondary.post(request);

        cluster.secondary.beans.get(Shutdown.class).refuseRequests();
        assertThat(send(Way.ALONE, request)).isEqualTo("stopping");
        cluster.secondary.beans.get(AppendForwarder.class).stop(0);

        assertThat(outcome(cluster.await(underWay))).isEqualTo("outcome-unknown");
        assertThat(cluster.forwarded).hasSize(1);
    }

    private void start() {
        cluster = new SampleCluster(Map.of());
    }

    private void start(String setting, String value) {
        cluster = new SampleCluster(Map.of(setting, value));
    }

    private void startWithTwoEntries() {
        start();
        send(Way.PRIMARY, request("streams/first", "{'messages':['0','1']}", "Idempotency-Key: first"));
        cluster.time.advance(2_000);
    }

    private String send(Way way, ForwardedRequest request) {
        List<CompletableFuture<Answer>> neighbours = new ArrayList<>();
        boolean isShared = way == Way.SHARED && !request.path().contains("/ingest/");
        if (isShared) {
            neighbours.add(postNeighbour(request));
            neighbours.add(postNeighbour(request));
        } else if (way == Way.HELD) {
            cluster.faults.add(Fault.NO_CONNECTION);
        }
        CompletableFuture<Answer> answer = (way == Way.PRIMARY ? cluster.primary : cluster.secondary).post(request);
        if (isShared) {
            neighbours.add(postNeighbour(request));
        }
        neighbours.forEach(cluster::await);
        String outcome = outcome(cluster.await(answer));
        cluster.faults.clear();
        return outcome;
    }

    /** The same request for another log. It may share a request, but stores nothing. */
    private CompletableFuture<Answer> postNeighbour(ForwardedRequest request) {
        Map<String, List<String>> headers = new HashMap<>(request.headers());
        headers.put("Log-Id", List.of(OTHER_LOG));
        headers.computeIfPresent("Idempotency-Key", (name, key) -> List.of("neighbour"));
        return cluster.secondary.post(new ForwardedRequest(request.path(), headers, request.body()));
    }

    private String fill(String text, String stream) {
        List<Entry> entries = cluster.entries(0);
        return text == null
                ? ""
                : text.replace("$S", stream)
                        .replace("$END", Long.toString(cluster.end()))
                        .replace("$LAST", Long.toString(cluster.end() - 1))
                        .replace("$EPOCH", Long.toString(entries.get(0).epoch()))
                        .replace("$LOG", SampleCluster.LOG_ID.toString())
                        .replace("$OTHER", OTHER_LOG)
                        .replace("$PARENT", PARENT_LOG.toString())
                        .replace("$OTLP", OTLP);
    }

    /** @param body NDJSON if it starts with {@code ~} */
    private static ForwardedRequest request(String path, String body, String given) {
        Map<String, List<String>> headers = new HashMap<>();
        Stream.ofNullable(given)
                .flatMap(all -> Stream.of(all.split(" & ")))
                .filter(header -> !header.isEmpty())
                .map(header -> header.split(":", 2))
                .forEach(header -> headers.put(header[0], List.of(header[1].strip())));
        if (!headers.containsKey("Cookie")) {
            headers.putIfAbsent("Authorization", List.of("ann log-writer"));
        }
        headers.put("Content-Type", List.of(body.startsWith("~") ? JsonBody.ND_JSON : "application/json"));
        return new ForwardedRequest(
                "/api/v1/" + path, headers, utf8(body.replaceFirst("^~", "").replace('\'', '"')));
    }

    /** The type of the problem, "stored", or "late" if too few nodes have stored the append in time. */
    private static String outcome(Answer answer) {
        JsonObject json = json(answer);
        if (json.containsKey("acks")) {
            return json.getBoolean("satisfied", true) ? "stored" : "late";
        }
        return json.getString("type", json.toString()).replaceFirst(".*[:/#]", "");
    }

    private static JsonObject json(Answer answer) {
        return Problem.json(new String(answer.body(), UTF_8).replaceAll("^\\[|]$", ""));
    }
}
