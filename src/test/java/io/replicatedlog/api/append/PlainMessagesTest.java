package io.replicatedlog.api.append;

import static io.replicatedlog.http.Requests.utf8;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.Requests;
import io.replicatedlog.settings.NodeConfig;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The fast parser reads the same messages as the JSON parser. */
class PlainMessagesTest {

    private static final NodeConfig CONFIG = Requests.config();

    private static final List<String> PIECES = List.of(
            "a",
            "order 17",
            "größer",
            "\uD83D\uDE00",
            "\\\"",
            "\\\\",
            "\\/",
            "\\n\\t\\r\\b\\f",
            "\\u000a",
            "\\u001F",
            "\\u0041",
            "\\u00e9",
            "\\uD83D\\uDE00",
            "\\uD83D",
            "\\x",
            "\\u00g1",
            "\uFFFD",
            "\t",
            "\u007f",
            "{",
            "]",
            ",");

    private static final List<String> RESTS = List.of(
            "]}",
            "],\"w\":2}",
            "],\"w\":\"all\",\"timeoutMs\":30}",
            "], \"w\":9}",
            "],\"messages\":[\"b\"]}",
            "],\"message\":\"b\"}",
            "],\"\\u006dessages\":[\"b\"]}",
            "]} ",
            "]}}",
            "]",
            "],}",
            ",]}",
            "],\"w\":" + " ".repeat(300) + "1}",
            "],\"other\":1}");

    @Test
    void shouldReadTheSameMessagesAsTheParser() {
        Random random = new Random(17);
        int plain = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] body = body(random);
            plain += PlainMessages.read(body, new AppendRequest.Builder(CONFIG)).isPresent() ? 1 : 0;

            assertThat(read(body)).as(new String(body, UTF_8)).isEqualTo(read(behindASpace(body)));
        }
        assertThat(plain).as("bodies that need no parser").isBetween(1_000, 15_000);
    }

    private static byte[] body(Random random) {
        StringBuilder body = new StringBuilder("{\"messages\":[");
        int messages = 1 + random.nextInt(3);
        for (int i = 0; i < messages; i++) {
            body.append(i == 0 ? "\"" : random.nextInt(50) == 0 ? ", \"" : ",\"");
            for (int piece = random.nextInt(4); piece > 0; piece--) {
                body.append(PIECES.get(random.nextInt(random.nextInt(10) == 0 ? PIECES.size() : 11)));
            }
            body.append('"');
        }
        byte[] bytes = utf8(body + RESTS.get(random.nextInt(random.nextInt(4) == 0 ? RESTS.size() : 3)));
        if (random.nextInt(10) == 0) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(256);
        }
        return random.nextInt(20) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
    }

    /** A space makes the fast parser leave the body to the JSON parser. */
    private static byte[] behindASpace(byte[] body) {
        byte[] moved = new byte[body.length + 1];
        moved[0] = ' ';
        System.arraycopy(body, 0, moved, 1, body.length);
        return moved;
    }

    /** The request, or the reason for its refusal, without the column. */
    private static List<Object> read(byte[] body) {
        try {
            AppendRequest request = new JsonFormat().decode(body, name -> null, CONFIG);
            List<Object> read =
                    new ArrayList<>(List.of(request.isBulk(), request.quorum(CONFIG, 3), request.timeoutMs()));
            request.messages().forEach(message -> read.add(new String(message, UTF_8)));
            return read;
        } catch (BadRequestProblem e) {
            return List.of(e.type(), e.getMessage().replaceAll("column [0-9]+", "column …"));
        }
    }

    @Test
    void shouldLeaveTooLargeMessagesToTheParser() {
        int max = CONFIG.bounds().maxMessageBytes();
        assertThat(PlainMessages.read(
                        utf8("{\"messages\":[\"" + "x".repeat(max) + "\"]}"), new AppendRequest.Builder(CONFIG)))
                .isPresent();
        assertThat(PlainMessages.read(
                        utf8("{\"messages\":[\"" + "x".repeat(max + 1) + "\"]}"), new AppendRequest.Builder(CONFIG)))
                .isEmpty();
    }
}
