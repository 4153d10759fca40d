package io.replicatedlog.client;

import io.replicatedlog.client.internal.http.NodeRequest;
import io.replicatedlog.client.internal.http.ProblemDocument;
import io.replicatedlog.client.internal.http.Reply;
import io.replicatedlog.client.internal.json.ClientJson;
import jakarta.json.JsonException;
import jakarta.json.JsonObject;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Independent appends in one request: each batch is a line, with its own key, conditions and outcome.
 *
 * <p>An answer decides the lines up to the first one that must be repeated. The client repeats all lines from there on, also stored
 * ones: a fail-over may remove them together with that line, and otherwise their keys prevent a second copy.
 *
 * <p>Not thread-safe: used by one attempt of a {@link Call} after another.
 */
final class SharedRequest {

    /** The limit of the log. */
    static final int MAX_LINES = 1_000;

    private static final String PATH = "/api/v1/appends";

    /** The status of a line that the log has not attempted, because an earlier line must be repeated. */
    private static final int SKIPPED = 424;

    private final List<MessageBatch> lines;
    private final long waitMs;
    private final List<AppendOutcome> outcomes = new ArrayList<>();

    /** @param waitMs how long a node may wait for enough acknowledgements of a line */
    SharedRequest(List<MessageBatch> lines, long waitMs) {
        this.lines = lines;
        this.waitMs = waitMs;
    }

    /** @param isRepeated true if an earlier attempt has no answer that tells what became of the lines */
    NodeRequest attempt(boolean isRepeated) {
        ByteArrayOutputStream body = new ByteArrayOutputStream(
                lines.stream().mapToInt(MessageBatch::lineBytes).sum());
        for (MessageBatch line : lines) {
            if (isRepeated) {
                line.markMayBeStored();
            }
            body.writeBytes(line.toLine(waitMs));
        }
        OptionalLong none = OptionalLong.empty();
        // If the log lacks these entries, it refuses the whole request. Each line then gets a request of its own.
        Bookmark furthest = lines.stream()
                .map(MessageBatch::origin)
                .filter(place -> place.offset() >= 0)
                .max(Comparator.comparingLong(Bookmark::offset))
                .orElse(Bookmark.START);
        Position last =
                lines.stream().map(line -> line.origin().lastEntry()).reduce(Position.START, Position::furthest);
        return furthest.placing(new NodeRequest(PATH, "", none, false, none, "", NodeRequest.LINES, body.toByteArray()))
                .after(last.asCondition());
    }

    /**
     * Reads an answer with status 200.
     *
     * @return the answer to the first line if that line must be repeated; empty if there are {@link #outcomes}
     * @throws RuntimeException if the answer is invalid
     */
    Optional<Reply> read(Reply reply) {
        List<String> answers = reply.body().lines().toList();
        if (answers.size() != lines.size()) {
            throw new JsonException(answers.size() + " lines for " + lines.size() + " appends");
        }
        Optional<Reply> first = Optional.empty();
        for (int i = 0; i < lines.size(); i++) {
            JsonObject answer = ClientJson.object(answers.get(i));
            int status = answer.getInt("status", answer.getBoolean("satisfied", true) ? 200 : 202);
            Reply line = new Reply(status, reply.retryAfterMs(), reply.logId(), answers.get(i));
            if (status != SKIPPED && !answer.getString("appended", "").equals("no")) {
                lines.get(i).markMayBeStored();
            }
            if (outcomes.size() == i && status == 200) {
                outcomes.add(new AppendOutcome(ReplyJson.appended(answer), null));
            } else if (outcomes.size() == i && status != SKIPPED && line.isFinal()) {
                outcomes.add(new AppendOutcome(null, RefusedException.of(ProblemDocument.of(line))));
            } else if (i == 0) {
                first = Optional.of(line);
            }
        }
        return first;
    }

    /** Returns the outcomes of the first lines. */
    List<AppendOutcome> outcomes() {
        return outcomes;
    }
}
