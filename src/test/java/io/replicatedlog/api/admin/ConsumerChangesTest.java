package io.replicatedlog.api.admin;

import static io.replicatedlog.http.Requests.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.access.AccessRefusedException;
import io.replicatedlog.access.Caller;
import io.replicatedlog.access.Permit;
import io.replicatedlog.access.Revocations;
import io.replicatedlog.access.Rights;
import io.replicatedlog.api.append.SampleCluster;
import io.replicatedlog.consumers.ConsumerName;
import io.replicatedlog.log.Entry;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.streams.NamedStreams;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The log has orders at the offsets 0 to 2, the failed records of the first two at 3 and 4, and a position at 5. */
class ConsumerChangesTest {

    private static final ConsumerName NAME = new ConsumerName("c");

    private final SampleCluster cluster = new SampleCluster(Map.of());
    private final ReplicatedLogNode node = cluster.primary.node;
    private final ConsumerRequests requests = cluster.primary
            .beans
            .with(ShownRecords.class, node.shown())
            .with(NamedStreams.class, node.streams())
            .with(PrimaryLog.class, node.primaryLog())
            .with(AppendIntake.class, node.intake())
            .with(Confirmations.class, node.intake().confirmations())
            .get(ConsumerRequests.class);

    @BeforeEach
    void fill() {
        List.of("0", "1", "2").forEach(message -> cluster.append("order", message));
        cluster.append(NAME.failed(), "{'stream':'order','offset':0}");
        cluster.append(NAME.failed(), "{'stream':'order','offset':1}");
        store("order");
    }

    /** The last column is a part of the new position; empty if none is stored. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            set-aside {'offset':2}              | "next":3,"failed":3
            retry {}                            | "retryUntil":5
            retry {'offsets':[0]}               | "retryUntil":4
            dismiss {}                          | "retried":6
            dismiss {'before':4}                | "failed":1,"retried":4
            dismiss {'offsets':[1]}             | "closed":[4]
            rewind {'to':1}                     | "next":1
            rewind {'to':'end','streams':'o*'}  | "streams":"o*","next":6
            rewind {'restore':5}                | "next":2
            rewind {'to':1,'dryRun':true}       |
            rewind {'restore':5,'dryRun':true}  |
            delete {}                           | "deleted":true
            """)
    void shouldStoreOnlyTheChosenChangeUnderTheOperatorsName(String request, String position) {
        send(request, "log-admin");

        List<Entry> stored = cluster.entries(6);
        assertThat(stored).allMatch(entry -> "ann".equals(entry.writer()));
        assertThat(stored)
                .filteredOn(entry -> NAME.positions().equals(entry.stream()))
                .hasSize(position == null ? 0 : 1)
                .allSatisfy(entry -> assertThat(entry.message()).contains(position));
    }

    /** The console previews a time, and then sends the offset of that preview. So a dry run has to be rejected too. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            0 | 'to':'start'                                 | 0
            0 | 'since':'1970-01-01T00:00:00Z'               | 0
            2 | 'to':'start'                                 |
            2 | 'to':'start','streams':'o*'                  |
            2 | 'since':'1970-01-01T00:00:00Z'               |
            2 | 'since':'1970-01-01T00:00:00Z','dryRun':true |
            2 | 'to':'start','force':true                    | 2
            2 | 'since':'1970-01-01T00:00:00Z','force':true  | 2
            2 | 'since':'2999-01-01T00:00:00Z'               | 6
            2 | 'to':2                                       | 2
            """)
    void shouldReplayOnlyAPartOfTheRequestedEntriesOnlyIfForced(long start, String target, Integer position) {
        node.shown().log().trim(start);
        String request = "rewind {" + target + "}";

        if (position == null) {
            assertThatThrownBy(() -> send(request, "log-admin")).hasMessageContainingAll("before offset 2", "--force");
            assertThat(cluster.end()).isEqualTo(6);
        } else {
            assertThat(send(request, "log-admin").getInt("position")).isEqualTo(position);
        }
    }

    /** The record would show the message to every reader of the consumer's failed entries. */
    @ParameterizedTest
    @CsvSource({"order, log-consumer:c", "order, log-reader:other", "order*, log-reader:order"})
    void shouldSetNothingAsideWithoutTheRightToReadAllStreams(String streams, String role) {
        store(streams);

        assertThatThrownBy(() -> send("set-aside {'offset':2}", role)).hasCauseInstanceOf(AccessRefusedException.class);

        assertThat(cluster.end()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"log-reader:order, true", "log-reader:other, false"})
    void shouldCountThePassedEntriesOnlyForTheirReaders(String role, boolean isCounted) {
        assertThat(send("rewind {'to':'end'}", role).containsKey("passed")).isEqualTo(isCounted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry {}", "rewind {'to':1,'dryRun':true}", "delete {}"})
    void shouldDecideNothingWithoutAMajority(String request) {
        cluster.cutOff(cluster.primary);

        assertThatThrownBy(() -> send(request, "log-admin")).isInstanceOf(CompletionException.class);

        assertThat(cluster.end()).isEqualTo(6);
    }

    private void store(String streams) {
        cluster.append(NAME.positions(), "{'streams':'" + streams + "','next':2,'failed':2}");
        cluster.time.advance(100);
    }

    private JsonObject send(String request, String role) {
        byte[] body = utf8(request.split(" ")[1].replace('\'', '"'));
        Caller ann = new Caller("ann", Set.of(role), "groups", new Rights(Set.of(role)), "id", Long.MAX_VALUE);
        Permit permit = new Permit(ann, Revocations.NONE, refusal -> {});
        CompletionStage<JsonObjectBuilder> answer = switch (request.split(" ")[0]) {
            case "set-aside" -> requests.setAside(NAME, ConsumerBodies.offset(body), permit);
            case "retry" -> requests.retry(NAME, ConsumerBodies.chosen(body, false), permit);
            case "dismiss" -> requests.dismiss(NAME, ConsumerBodies.chosen(body, true), permit);
            case "rewind" -> requests.rewind(NAME, ConsumerBodies.target(body, NAME), permit);
            default -> requests.delete(NAME, permit);
        };
        return cluster.await(answer).build();
    }
}
