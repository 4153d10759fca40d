package io.replicatedlog.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.http.ProblemType;
import java.net.ConnectException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForwarderTest {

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

    private static Answer answer(int status, String body) {
        return new Answer(status, Map.of(), body.getBytes(UTF_8));
    }
}
