package io.replicatedlog.api.append;

import io.replicatedlog.api.LogIds;
import io.replicatedlog.api.append.Submission.Item;
import io.replicatedlog.http.BadRequestProblem;
import io.replicatedlog.http.JsonBody;
import io.replicatedlog.http.ProblemType;
import io.replicatedlog.primary.Append;
import io.replicatedlog.settings.NodeConfig;
import jakarta.json.stream.JsonParser;
import jakarta.json.stream.JsonParser.Event;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/** One line of a request with independent appends: the JSON of an append, with members in place of its headers. */
final class AppendLine {

    /** The most lines in one request. */
    static final int MAX_LINES = 1_000;

    private String key = "";
    private OptionalLong since = OptionalLong.empty();
    private Set<Long> expectedEnds = Set.of();
    private Optional<UUID> logId = Optional.empty();

    private AppendLine() {}

    /**
     * Reads all lines, and skips empty ones.
     *
     * @throws BadRequestProblem if a line is malformed, or the request is beyond its limits
     */
    static List<Item> readAll(byte[] body, NodeConfig config) {
        List<Item> lines = new ArrayList<>();
        int[] messages = {0};
        LinesFormat.forEachLine(body, text -> {
            Item line = read(text, config);
            lines.add(line);
            messages[0] += line.isRefused() ? 0 : line.request().messages().size();
            if (lines.size() > MAX_LINES || messages[0] > config.bounds().maxBatchEntries()) {
                throw new BadRequestProblem(
                        ProblemType.TOO_LARGE,
                        "The limit of a request is " + MAX_LINES + " appends with "
                                + config.bounds().maxBatchEntries() + " messages; send the rest in another request");
            }
        });
        if (lines.isEmpty()) {
            throw new BadRequestProblem(ProblemType.INVALID_MESSAGE, "The request has no appends; send at least one");
        }
        return lines;
    }

    private static Item read(ByteBuffer text, NodeConfig config) {
        byte[] json = Arrays.copyOfRange(text.array(), text.position(), text.limit());
        Item item = Item.decoded(() -> new AppendLine().decode(json, config));
        if (item.isRefused()) {
            if (item.refusal() instanceof BadRequestProblem bad && bad.type() == ProblemType.BAD_REQUEST) {
                throw item.refusal();
            }
            // The rest of the line is not read yet, and may be malformed.
            JsonBody.parse(text, "expected a JSON object", JsonBody::skip);
        }
        return item;
    }

    private AppendRequest decode(byte[] json, NodeConfig config) {
        AppendRequest request = JsonFormat.decode(json, config, this::readMember);
        if (since.isPresent() && key.isEmpty()) {
            throw invalid("\"since\" needs a \"key\"");
        }
        return request.with(new AppendCondition(key, since, expectedEnds, logId));
    }

    /** @return false if the member is not one of a line */
    private boolean readMember(String name, Event value, JsonParser parser) {
        switch (name) {
            case "key" -> key = key(value == Event.VALUE_STRING ? parser.getString() : "");
            case "since" -> since = OptionalLong.of(offset(name, value, parser));
            case "expectEnd" -> expectedEnds = Set.of(offset(name, value, parser));
            case "logId" -> logId = LogIds.parse(value == Event.VALUE_STRING ? parser.getString() : "");
            default -> {
                return false;
            }
        }
        return true;
    }

    private static String key(String text) {
        if (text.isEmpty()
                || text.length() > Append.MAX_KEY_LENGTH
                || text.chars().anyMatch(c -> c < ' ' || c > '~')) {
            throw invalid("\"key\" must have 1 to " + Append.MAX_KEY_LENGTH + " printable ASCII characters");
        }
        return text;
    }

    private static long offset(String name, Event value, JsonParser parser) {
        long offset = JsonBody.number(value, parser, Long.MAX_VALUE);
        if (offset < 0) {
            throw invalid("\"" + name + "\" must be an offset: a whole number from 0");
        }
        return offset;
    }

    private static BadRequestProblem invalid(String detail) {
        return new BadRequestProblem(ProblemType.INVALID_CONDITION, detail);
    }
}
