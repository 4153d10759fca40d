package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.api.Forwarder.Answer;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.Problem;
import io.replicatedlog.http.Requests;
import io.replicatedlog.settings.NodeConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An append reaches the primary unchanged, and its result reaches the client unchanged. */
class AppendJsonTest {

    private static final NodeConfig CONFIG = Requests.config();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'message':'a'}",
                "{'message':'\\'\\\\\\n\\u0001 gr\u00fc\u00df \ud83d\ude00','stream':'s','w':2,'timeoutMs':0}",
                "{'messages':['a'],'w':'all','key':'k \\'1\\'','since':3,'expectEnd':7}",
                "{'messages':['a','b'],'stream':'s','expect':{'s':null,'t':17}}",
                "{'entries':[{'message':'a'},{'stream':'s','messages':['b','c']},{'message':'d'}]}",
                "{'entries':[{'stream':'s','message':'a'}],'logId':'00000000-0000-0000-0000-000000000017'}"
            })
    void shouldDecodeToTheSameAppend(String line) {
        AppendRequest sent = decode(utf8(line.replace('\'', '"')));

        assertThat(decode(AppendJson.line(sent).orElseThrow()))
                .usingRecursiveComparison()
                .isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"data": {"a": [1.50, 1e400, true, null], "b": {}}} | {"message":"{\\"a\\":[1.50,1e400,true,null],\\"b\\":{}}"}
            {"data": "text\\n"}                                 | {"message":"\\"text\\\\n\\""}
            {"data": null}                                      | {"message":"null"}
            {"data": null, "message": "a"}                      | {"message":"a"}
            {"entries": [{"stream": "s", "data": []}]}          | {"entries":[{"stream":"s","message":"[]"}]}
            """)
    void shouldTakeDataAsItsText(String withData, String withMessage) {
        assertThat(decode(utf8(withData))).usingRecursiveComparison().isEqualTo(decode(utf8(withMessage)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'data':1,'message':'a'}",
                "{'data':1,'messages':['a']}",
                "{'entries':[{'data':1,'messages':['a']}]}"
            })
    void shouldRefuseDataBesideAnotherMessage(String body) {
        assertThatThrownBy(() -> new JsonFormat().decode(utf8(body.replace('\'', '"')), name -> null, CONFIG))
                .isInstanceOf(BadRequestProblem.class);
    }

    @Test
    void shouldMakeNoLineOfWhatALineCannotSay() {
        AppendRequest plain = decode(utf8("{\"message\":\"a\"}"));
        for (String ifMatch : List.of("\"1\", \"2\"", "\"x\"")) {
            assertThat(AppendJson.line(plain.with(AppendCondition.parse(List.of(), List.of(), List.of(ifMatch)))))
                    .isEmpty();
        }
        String ofS = "{\"stream\":\"s\",\"message\":\"a\"}\n";
        assertThat(AppendJson.line(new LinesFormat().decode(utf8(ofS + "\"b\"\n" + ofS), name -> null, CONFIG)))
                .isEmpty();
    }

    @Test
    void shouldReturnThePrimarysLines() {
        String lines = """
                {"offset":7,"timestamp":50,"w":2,"acks":3}
                {"offset":8,"timestamp":50,"count":2,"w":3,"acks":2,"satisfied":false}
                {"type":"urn:of-a-later-release","title":"T","status":412,"detail":"D","appended":"no","end":9}
                """;

        AppendResult result =
                AppendResult.of(new Answer(200, Map.of("Content-Type", "application/x-ndjson"), utf8(lines)));

        assertThat(new String(result.body(), UTF_8)).isEqualTo(lines);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 503})
    void shouldDoubtAnAnswerThatIsNotJson(int status) {
        AppendResult result = AppendResult.of(new Answer(status, Map.of(), utf8("<html>")));

        assertThat(result).isInstanceOfSatisfying(AppendResult.Failed.class, failed -> {
            assertThat(failed.problem().appended()).isEqualTo(Problem.Appended.UNKNOWN);
            assertThat(failed.problem().status()).isGreaterThan(500);
        });
    }

    @Test
    void shouldReturnThePrimarysChallenge() {
        Map<String, String> challenge = Map.of("WWW-Authenticate", "Bearer error=\"invalid_token\"");

        assertThat(AppendResult.of(new Answer(401, challenge, utf8("{\"status\":401}"))))
                .isInstanceOfSatisfying(
                        AppendResult.Failed.class,
                        failed -> assertThat(failed.headers()).containsAllEntriesOf(challenge));
    }

    private static AppendRequest decode(byte[] line) {
        return AppendLine.readAll(line, CONFIG).get(0).request();
    }
}
