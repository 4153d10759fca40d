package io.replicatedlog.api.append;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.http.ShortBody;
import jakarta.json.stream.JsonParser.Event;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.nio.ByteBuffer;
import java.util.stream.Collectors;

/** Independent appends as a JSON array, for clients that cannot use lines. Nodes send each other only lines. */
final class AppendArrays {

    private static final String EXPECTED =
            "The body must be a JSON array of appends, such as [{\"message\":\"hello\"}]";

    private AppendArrays() {}

    /** Overwrites an array with a line for each of its values. */
    static byte[] toLines(byte[] json) {
        JsonBody.parse(ByteBuffer.wrap(json), EXPECTED, (first, parser) -> {
            if (first != Event.START_ARRAY) {
                throw new BadRequestProblem(ProblemType.BAD_REQUEST, EXPECTED);
            }
            for (Event value = parser.next(); value != Event.END_ARRAY; value = parser.next()) {
                JsonBody.skip(value, parser);
            }
        });
        int depth = 0;
        boolean isInText = false;
        boolean isEscaped = false;
        for (int i = 0; i < json.length; i++) {
            byte next = json[i];
            if (isInText) {
                isInText = isEscaped || next != '"';
                isEscaped = !isEscaped && next == '\\';
                continue;
            }
            isInText = next == '"';
            depth -= next == ']' || next == '}' ? 1 : 0;
            if (depth == 0 || next == '\n' || next == '\r') {
                json[i] = ' ';
            } else if (depth == 1 && next == ',') {
                json[i] = '\n';
            }
            depth += next == '[' || next == '{' ? 1 : 0;
        }
        return json;
    }

    /** Turns an answer with lines into an array. A refusal of the whole request stays as it is. */
    static Response toArray(Response answer) {
        if (answer.getStatus() != Response.Status.OK.getStatusCode()
                || !(answer.getEntity() instanceof ShortBody lines)) {
            return answer;
        }
        String array = new String(lines.bytes(), UTF_8).lines().collect(Collectors.joining(",", "[", "]"));
        return Response.fromResponse(answer)
                .entity(new ShortBody(array.getBytes(UTF_8)))
                .type(MediaType.APPLICATION_JSON_TYPE)
                .build();
    }
}
