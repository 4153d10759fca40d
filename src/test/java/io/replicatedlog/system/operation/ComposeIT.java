package io.replicatedlog.system.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LogApi;
import io.replicatedlog.system.fixture.LogApi.Append;
import io.replicatedlog.system.fixture.LogApi.Appended;
import io.replicatedlog.system.fixture.LogApi.Page;
import io.replicatedlog.system.fixture.LogApi.Problem;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.OutsidePrograms;
import jakarta.json.JsonObject;
import jakarta.ws.rs.WebApplicationException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.microshed.testing.jaxrs.RESTClient;
import org.microshed.testing.jaxrs.RestClientBuilder;
import org.microshed.testing.jupiter.MicroShedTest;

/**
 * The three running containers of {@code compose.yaml}: their public API, and a node that fails and returns. {@code .ci/containers} starts
 * the containers and passes their names and ports.
 */
@MicroShedTest
@EnabledIfSystemProperty(named = "microshed_manual_env", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@OutsidePrograms
public class ComposeIT {

    /** Nodes fail last, because a new primary refuses some appends for a moment. */
    private static final int LAST = Order.DEFAULT + 1;

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Several election time-outs, because the nodes share a machine. */
    private static final Duration FAIL_OVER = Duration.ofSeconds(15);

    @RESTClient
    public static LogApi node1;

    private final List<Container> containers =
            Stream.of("node1", "node2", "node3").map(Container::new).toList();

    private Container primary;
    private List<Container> secondaries;

    @BeforeEach
    void awaitAll() {
        containers.forEach(Container::awaitReady);
        primary = await().atMost(LIMIT)
                .until(this::followedPrimary, Optional::isPresent)
                .orElseThrow();
        secondaries = containers.stream().filter(each -> !each.equals(primary)).toList();
    }

    /** The primary that both other nodes follow. */
    private Optional<Container> followedPrimary() {
        return containers.stream().filter(each -> each.isPrimary(3)).findFirst();
    }

    @Test
    void shouldReplicateToEveryContainer() {
        assertThat(node1.append(new Append("to all", 3)).acks).isEqualTo(3);

        assertThat(primary.client().messages()).endsWith("to all");
        assertThat(secondaries)
                .extracting(each -> each.client().messages())
                .containsOnly(primary.client().messages());
    }

    @Test
    void shouldStoreARepeatedKeyOnce() {
        Appended first = secondary().appendOnce("payment-17", new Append("paid", 2));
        Appended repeated = node1.appendOnce("payment-17", new Append("paid", 2));

        assertThat(repeated.offset).isEqualTo(first.offset);
        assertThat(secondary().read(first.offset, 10, "linearizable").messages())
                .containsExactly("paid");
        assertRefused(422, "key-reused", () -> secondary().appendOnce("payment-17", new Append("refunded", 2)));
    }

    @Test
    void shouldLetTheFirstOfTwoConditionalAppendsWin() {
        long end = secondary().append(new Append("before", 2)).offset + 1;
        String tag = "\"" + end + "\"";

        assertThat(secondary().appendIf(tag, new Append("first", 2)).offset).isEqualTo(end);
        Problem late = assertRefused(412, "end-moved", () -> secondary().appendIf(tag, new Append("late", 2)));
        assertThat(late.end).isEqualTo(end + 1);
    }

    @Test
    void shouldReadInPages() {
        long from = node1.append(new Append("one", 2)).offset;
        node1.append(new Append("two", 2));
        node1.append(new Append("three", 2));

        Page first = secondary().read(from, 2, "linearizable");
        Page second = secondary().read(first.next, 2, "linearizable");

        assertThat(first.messages()).containsExactly("one", "two");
        assertThat(second.messages()).containsExactly("three");
        assertThat(second.next).isEqualTo(from + 3);
    }

    @Test
    void shouldKeepStreamsApart() {
        secondary().appendToStream("order-17", new Append("placed", 2));
        secondary().appendToStream("order-18", new Append("cancelled", 2));
        secondary().appendToStream("order-17", new Append("shipped", 2));

        assertThat(secondary().readStream("order-17", "linearizable").messages())
                .containsExactly("placed", "shipped");
        assertThat(secondary().readStream("order-19", "linearizable").messages())
                .isEmpty();
    }

    @Test
    void shouldExplainErrorsAtASecondary() {
        long end = primary.client().end();

        Problem tooMany =
                assertRefused(400, "invalid-write-concern", () -> secondary().append(new Append("to four", 4)));
        assertRefused(400, "invalid-stream", () -> secondary().appendToStream("order!", new Append("misnamed", 2)));
        assertRefused(400, "bad-request", () -> secondary().read(0, 1, "eventual"));

        assertThat(tooMany.appended).isEqualTo("no");
        assertThat(primary.client().end()).isEqualTo(end);
    }

    private LogApi secondary() {
        return new RestClientBuilder()
                .withAppContextRoot(secondaries.get(0).url())
                .withJaxrsPath("/")
                .build(LogApi.class);
    }

    private static Problem assertRefused(int status, String type, Runnable call) {
        WebApplicationException refusal = catchThrowableOfType(WebApplicationException.class, call::run);
        assertThat(refusal).as("the refusal").isNotNull();
        Problem problem = refusal.getResponse().readEntity(Problem.class);
        assertThat(refusal.getResponse().getStatus()).isEqualTo(status);
        assertThat(problem.type).isEqualTo("urn:replicated-log:problem:" + type);
        return problem;
    }

    @Order(LAST)
    @Test
    void shouldElectANewPrimaryAfterAKill() {
        Container other = secondaries.get(0);
        primary.tell("kill");
        try {
            other.awaitAppend("without the primary", 2);
        } finally {
            primary.tell("start");
            primary.awaitReady();
        }

        other.awaitAppend("with all again", 3);
        assertThat(primary.client().messages()).isEqualTo(other.client().messages());
        primary.awaitAppend("through the one that was lost", 3);
    }

    /** A container with a node, and a client of its published port. */
    private record Container(String name, String url, LogClient client) {

        /** @param service the name in {@code compose.yaml} */
        private Container(String service) {
            this(service, "http://127.0.0.1:" + Integer.getInteger("compose." + service + ".port"));
        }

        private Container(String service, String url) {
            this(System.getProperty("compose." + service + ".container"), url, new LogClient(url, LIMIT));
        }

        private void tell(String command) {
            Command.run(System.getProperty("compose.engine"), command, name);
        }

        private void awaitReady() {
            await().atMost(LIMIT).until(client::isReady);
        }

        /** Repeats the append: the primary may change while nodes start, and nodes then refuse appends for a moment. */
        private void awaitAppend(String message, int w) {
            await().atMost(FAIL_OVER).until(() -> client.append(message, w).status() == 200);
        }

        private boolean isPrimary(int healthy) {
            JsonObject cluster = client.cluster();
            return cluster.getString("role").equals("PRIMARY")
                    && cluster.getString("mode").equals("READ_WRITE")
                    && cluster.getJsonObject("quorum").getInt("healthy") == healthy;
        }
    }
}
