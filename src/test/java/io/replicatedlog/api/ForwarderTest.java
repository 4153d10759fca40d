package io.replicatedlog.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Requests;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.ManualThreads;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.UnresolvedAddressException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwarderTest {

    private static final Map<String, String> ANSWERED = Map.of(
            "Content-Type",
            "a",
            "Location",
            "b",
            "Retry-After",
            "c",
            "WWW-Authenticate",
            "d",
            "ETag",
            "e",
            "Log-Id",
            "f");

    /** With this type, the node repeats an append that has a key. */
    @ParameterizedTest
    @CsvSource({"400, ''", "404, Error 404", "500, <html>", "503, ''"})
    void shouldNotBlameTheClientForAnAnswerOfAServerThatStops(int status, String body) {
        Throwable failure = catchThrowable(() -> Forwarder.fromNode(answer(status, body)));

        assertThat(failure).isNotNull();
        assertThat(ProblemMapper.problem(Forwarder.unanswered("The primary", "repeat it", failure))
                        .type())
                .isEqualTo(ProblemType.OUTCOME_UNKNOWN);
    }

    @ParameterizedTest
    @CsvSource({"400, {\"status\":400}", "503, {\"status\":503}", "204, ''", "401, ''", "413, <html>"})
    void shouldPassOnEveryOtherAnswer(int status, String body) {
        Answer answer = answer(status, body);

        assertThat(Forwarder.fromNode(answer)).isSameAs(answer);
    }

    @Test
    void shouldNameDnsIfThePrimaryHasNoAddress() {
        Throwable failure = new ConnectException().initCause(new UnresolvedAddressException());

        assertThat(Forwarder.unanswered("The primary", "repeat it", failure))
                .hasMessageContaining("DNS lookup")
                .matches(problem -> ProblemMapper.problem(problem).type() == ProblemType.PRIMARY_UNKNOWN);
    }

    @Test
    void shouldPassOnTheRequestWithItsMarksAndReturnTheAnswer() throws IOException {
        List<Headers> received = new CopyOnWriteArrayList<>();
        HttpServer primary = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        primary.createContext("/", exchange -> {
            try (exchange) {
                received.add(exchange.getRequestHeaders());
                byte[] echo = (exchange.getRequestMethod() + " " + exchange.getRequestURI() + " "
                                + new String(exchange.getRequestBody().readAllBytes(), UTF_8))
                        .getBytes(UTF_8);
                ANSWERED.forEach(exchange.getResponseHeaders()::add);
                exchange.getResponseHeaders().add("Set-Cookie", "private");
                exchange.sendResponseHeaders(412, echo.length);
                exchange.getResponseBody().write(echo);
            }
        });
        primary.start();
        try {
            URI url = URI.create("http://127.0.0.1:" + primary.getAddress().getPort());
            Forwarder forwarder = forwarder();
            Map<String, List<String>> headers = Map.of("If-Match", List.of("\"1\"", "\"2\""));
            for (String method : List.of("POST", "POST", "DELETE")) {
                Answer answer = forwarder
                        .send(url, method, "/path?w=3", headers, "body".getBytes(UTF_8), 1)
                        .join();

                assertThat(answer.status()).isEqualTo(412);
                assertThat(answer.headers()).isEqualTo(ANSWERED);
                assertThat(answer.body()).asString(UTF_8).isEqualTo(method + " /path?w=3 body");
            }
        } finally {
            primary.stop(0);
        }
        assertThat(received).allSatisfy(headers -> {
            assertThat(headers.get("If-Match")).containsExactly("\"1\"", "\"2\"");
            assertThat(headers.get(Forwarder.FORWARDED)).hasSize(1);
        });
        assertThat(received)
                .map(headers ->
                        RequestId.parse(headers.getFirst(RequestId.HEADER)).orElseThrow())
                .doesNotHaveDuplicates();
    }

    /** Its tasks run at once, and its time stands still. */
    private static Forwarder forwarder() {
        return new SampleBeans()
                .with(NodeConfig.class, Requests.config())
                .with(NodeThreads.class, new ManualThreads(new ManualTime(), Runnable::run))
                .get(Forwarder.class);
    }

    private static Answer answer(int status, String body) {
        return new Answer(status, Map.of(), body.getBytes(UTF_8));
    }
}
