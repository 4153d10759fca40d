package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.refuses;
import static io.replicatedlog.http.Requests.utf8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.api.peer.ReplicateRequest;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.Requests;
import io.replicatedlog.settings.NodeConfig;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JsonBodyTest {

    private static final NodeConfig CONFIG = Requests.config();
    private static final JsonBody.Member SKIP = (name, value, parser) -> JsonBody.skip(value, parser);

    @Test
    void shouldSkipNestedValuesUpToTheMaximumDepth() {
        for (int depth : new int[] {1, 64, 65, 1_000}) {
            byte[] arrays = utf8("{\"a\":" + "[".repeat(depth) + "]".repeat(depth) + ",\"b\":1}");
            byte[] objects = utf8("{\"a\":" + "{\"a\":".repeat(depth) + "1" + "}".repeat(depth) + ",\"b\":1}");
            for (byte[] body : new byte[][] {arrays, objects}) {
                if (depth <= 64) {
                    assertThatCode(() -> JsonBody.parse(body, SKIP)).doesNotThrowAnyException();
                } else {
                    refuses(ProblemType.BAD_REQUEST, () -> JsonBody.parse(body, SKIP));
                }
            }
        }
    }

    @Test
    void shouldRefuseTooManyMembers() {
        String members = IntStream.range(0, 65).mapToObj(i -> "\"" + i + "\":1").collect(joining(","));
        byte[] body = utf8("{" + members + "}");

        assertThatThrownBy(() -> JsonBody.parse(body, SKIP))
                .isInstanceOf(BadRequestProblem.class)
                .hasMessageContaining("more than 64 members");
    }

    @Test
    void shouldPassEachMemberOnce() {
        StringBuilder seen = new StringBuilder();
        JsonBody.parse(utf8("{\"a\":{\"x\":[1,2,{}]},\"\":[],\"b\":null}"), (name, value, parser) -> {
            seen.append(name).append(' ').append(value).append(';');
            JsonBody.skip(value, parser);
        });

        assertThat(seen).hasToString("a START_OBJECT; START_ARRAY;b VALUE_NULL;");
    }

    @ParameterizedTest
    @MethodSource("io.replicatedlog.http.Requests#notOneObject")
    void shouldRefuseABodyThatIsNotOneObject(String body) {
        refusesInEachRequest(ProblemType.BAD_REQUEST, utf8(body));
    }

    @ParameterizedTest
    @MethodSource("io.replicatedlog.http.Requests#notUtf8")
    void shouldRefuseInvalidUtf8(byte[] body) {
        refusesInEachRequest(ProblemType.BAD_REQUEST, body);
    }

    @Test
    void shouldRefuseBodiesThatNestTooDeeply() {
        Requests.deeplyNested()
                .forEach(body -> refusesInEachRequest(
                        body.startsWith("{\"message\":[") ? ProblemType.INVALID_MESSAGE : ProblemType.BAD_REQUEST,
                        utf8(body)));
    }

    private static void refusesInEachRequest(ProblemType type, byte[] body) {
        refuses(type, () -> new JsonFormat().decode(body, name -> null, CONFIG));
        refuses(type, () -> ReplicateRequest.parse(body, Requests.MAX_MESSAGE_BYTES));
    }

    /** Any bytes are either parsed or refused with a problem. */
    @Test
    void shouldAnswerRandomBytesOnlyWithAProblem() {
        byte[] good =
                utf8("{\"message\":\"gr\u00fc\u00df \\ud83d\\ude00\",\"w\":2,\"timeoutMs\":30,\"x\":[{\"y\":1.5e3}]}");
        byte[] signs = utf8("{}[]\",:\\u0e-+.9tfn \ud83d");
        Seeds.each(10_000, random -> {
            byte[] body = good.clone();
            for (int i = 1 + random.nextInt(4); i > 0; i--) {
                body[random.nextInt(body.length)] = signs[random.nextInt(signs.length)];
            }
            parseOrRefuse(body);
            body = new byte[random.nextInt(30)];
            for (int i = 0; i < body.length; i++) {
                body[i] = signs[random.nextInt(signs.length)];
            }
            parseOrRefuse(body);
        });
    }

    private static void parseOrRefuse(byte[] body) {
        try {
            new JsonFormat().decode(body, name -> null, CONFIG);
        } catch (BadRequestProblem refused) {
            assertThat(refused.type().status()).isBetween(400, 499);
        }
        try {
            ReplicateRequest.parse(body, 100);
        } catch (BadRequestProblem refused) {
            assertThat(refused.type().status()).isBetween(400, 499);
        }
    }
}
