package io.replicatedlog.api.append;

import io.replicatedlog.api.Reads;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.syntax.Backdating;
import jakarta.enterprise.context.Dependent;
import jakarta.json.stream.JsonParser.Event;
import jakarta.ws.rs.Consumes;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * NDJSON: each line is a message, as a JSON string or an object with {@code message}. A problem names the first invalid
 * line. Skips empty lines, and the other members of an entry, so that lines read from one log can be appended to another.
 */
@Dependent
@Consumes(JsonBody.ND_JSON)
@Reads(query = {"w", "timeoutMs"})
final class LinesFormat implements BodyFormat {

    private static final String NOT_A_LINE = "expected a JSON string, or an object such as {\"message\":\"hello\"}";
    private static final String MEMBERS =
            "a line has one \"message\" or \"data\"; send \"w\" and \"timeoutMs\" in the query";

    @Override
    public AppendRequest decode(byte[] body, UnaryOperator<String> query, NodeConfig config) {
        AppendRequest.Builder request = new AppendRequest.Builder(config);
        if (query.apply("w") != null) {
            request.w(query.apply("w"));
        }
        String timeoutMs = query.apply("timeoutMs");
        if (timeoutMs != null) {
            request.timeoutMs(timeoutMs.matches("[0-9]{1,9}") ? Integer.parseInt(timeoutMs) : -1);
        }
        forEachLine(body, line -> readLine(line, request));
        return request.build(true);
    }

    /** Reads each line that is not blank, and adds its number to a problem. */
    static void forEachLine(byte[] body, Consumer<ByteBuffer> reader) {
        for (int start = 0, number = 1; start < body.length; number++) {
            int end = start;
            while (end < body.length && body[end] != '\n') {
                end++;
            }
            try {
                ByteBuffer line = ByteBuffer.wrap(body, start, end - start);
                if (!isBlank(line)) {
                    reader.accept(line);
                }
            } catch (BadRequestProblem e) {
                throw new BadRequestProblem(e.type(), "Line " + number + ": " + e.getMessage());
            }
            start = end + 1;
        }
    }

    private static void readLine(ByteBuffer line, AppendRequest.Builder request) {
        MessageFields fields = new MessageFields(request.maxMessageBytes(), MEMBERS);
        Set<String> skipped = new HashSet<>();
        JsonBody.parse(line, NOT_A_LINE, (first, parser) -> {
            if (first == Event.START_OBJECT) {
                JsonBody.readObject(parser, (name, value, rest) -> {
                    switch (name) {
                        case "offset", "epoch", "timestamp", "by", "erased", "erasure" -> {
                            skipped.add(name);
                            JsonBody.skip(value, rest);
                        }
                        default -> fields.read(name, value, rest);
                    }
                });
            } else {
                fields.read("message", first, parser);
            }
        });
        if (Backdating.isAskedBy(skipped::contains)) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, Backdating.REJECTION);
        }
        if (fields.message(false) == null) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "\"message\" is missing");
        }
        request.add(JsonBody.utf8(fields.message(false)));
        request.nameFrom(request.size() - 1, fields.stream());
    }

    private static boolean isBlank(ByteBuffer line) {
        for (int i = line.position() + JsonBody.markLength(line); i < line.limit(); i++) {
            if (line.get(i) != ' ' && line.get(i) != '\t' && line.get(i) != '\r') {
                return false;
            }
        }
        return true;
    }
}
