package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.SharedCluster;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Independent appends in one request, on real nodes. The simulation checks their order through fail-overs. */
class SharedRequestsIT extends SharedCluster.HealedBeforeEach {

    @Test
    void shouldGiveEachAppendItsOutcomeAndStoreNoneTwice() {
        String lines = """
                \uFEFF{"message":"a","stream":"own","expect":{"own":null},"key":"own-a"}\r
                {"message":"refused","stream":"own","expect":{"own":null},"key":"own-b"}

                {"message":"invalid","w":9}
                {"message":"other log","logId":"00000000-0000-0001-0000-000000000001"}
                {"message":"moved","expectEnd":999999}
                {"messages":["b","c"],"stream":"own","key":"own-c","since":0,"w":3}""";
        long end = primary.end();

        for (LibertyNode node : cluster.nodes()) {
            Answer answer = post(node.client(), lines);

            assertThat(answer.status()).as(answer.body()).isEqualTo(200);
            assertThat(answer.body().lines())
                    .satisfiesExactly(
                            line -> assertThat(line).startsWith("{\"offset\":" + end + ","),
                            line -> assertThat(line).contains("\"status\":412", "\"stream\":\"own\""),
                            line -> assertThat(line).contains("invalid-write-concern"),
                            line -> assertThat(line).contains("log-replaced"),
                            line -> assertThat(line).contains("end-moved"),
                            line -> assertThat(line).contains("\"offset\":" + (end + 1), "\"count\":2", "\"acks\":3"));
        }
        assertThat(primary.messages("own")).containsExactly("a", "b", "c");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            1    | {"message":"cut off         | 400
            1    | {"w":9,"message":"cut off   | 400
            1    | {"message":"a","kye":"b"}   | 400
            1    | "a text"                    | 400
            1000 | {"message":"one too many"}  | 413
            """)
    void shouldStoreNothingOfAMalformedOrTooLargeRequest(int before, String last, int status) {
        long end = primary.end();

        Answer answer = post(cluster.secondary(1).client(), "{\"message\":\"valid\"}\n".repeat(before) + last);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.json().getString("detail")).startsWith("Line " + (before + 1));
        assertThat(primary.end()).isEqualTo(end);
    }

    /** Each two clients want to create the same stream. */
    @Test
    void shouldForwardAppendsWithKeysAndConditionsOfManyClients() {
        LogClient secondary = cluster.secondary(1).client();
        List<CompletableFuture<Answer>> answers = IntStream.range(0, 100)
                .mapToObj(i -> secondary.sendAsync(secondary
                        .request("/api/v1/streams/raced-" + i / 2)
                        .header("Content-Type", "application/json")
                        .header("Idempotency-Key", "raced\\" + i)
                        .header("If-None-Match", "*")
                        .POST(HttpRequest.BodyPublishers.ofString("{\n\"message\": \"" + i + "\"\n}\n"))
                        .build()))
                .toList();

        for (int i = 0; i < answers.size(); i += 2) {
            int first = answers.get(i).join().status();
            assertThat(List.of(first, answers.get(i + 1).join().status())).containsExactlyInAnyOrder(200, 412);
            assertThat(primary.messages("raced-" + i / 2)).containsExactly(Integer.toString(first == 200 ? i : i + 1));
        }
    }

    private static Answer post(LogClient client, String lines) {
        return client.send(client.request("/api/v1/appends")
                .header("Content-Type", "application/x-ndjson")
                .POST(HttpRequest.BodyPublishers.ofString(lines))
                .build());
    }
}
