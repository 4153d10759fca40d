package io.replicatedlog.protocol;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Members;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import jakarta.json.JsonException;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonReader;
import jakarta.json.JsonString;
import jakarta.json.spi.JsonProvider;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * The codec for the JSON between nodes, which is used beside the binary {@link Batch}. Unknown members of an object are
 * ignored; a missing member, or one of a wrong type, causes a {@link NotAcknowledgedException}. Stateless.
 */
public final class WireJson {

    /** The prefix of problem types. */
    public static final String PROBLEM = "urn:replicated-log:problem:";

    private static final String MISMATCH = PROBLEM + "mismatch";

    /** Each method of {@code Json} would search the class path for it. */
    static final JsonProvider JSON = JsonProvider.provider();

    private WireJson() {}

    /** Writes text, not a {@link JsonObject}: this runs for each batch. */
    public static String write(Acknowledgement acknowledgement) {
        String refill = acknowledgement.isComplete() ? "" : ",\"refill\":" + acknowledgement.refill();
        String members = acknowledgement
                .members()
                .map(version -> ",\"members\":\"" + version + "\"")
                .orElse("");
        NodeTimes own = acknowledgement.times();
        String times = ",\"storeMs\":" + own.storeMs() + ",\"fsyncMs\":" + own.fsyncMs();
        return "{\"end\":" + acknowledgement.end() + ",\"node\":\"" + acknowledgement.node() + "\"" + refill + members
                + times
                + ",\"recordVersion\":" + RecordFormat.VERSION
                + "}";
    }

    public static Acknowledgement acknowledgement(JsonObject json) {
        return new Acknowledgement(
                uuid(json, "node"),
                number(json, "end"),
                json.containsKey("refill") ? number(json, "refill") : 0,
                parsed(json, Members.Version::parse),
                new NodeTimes(json.getInt("storeMs", 0), json.getInt("fsyncMs", 0)));
    }

    public static JsonObject write(LogPosition position) {
        JsonObjectBuilder json = JSON.createObjectBuilder()
                .add("node", position.node().toString())
                .add("promised", position.votedEpoch());
        position.currentEpoch().ifPresent(currentEpoch -> add(json, currentEpoch));
        position.known().ifPresent(known -> json.add("known", write(known)));
        if (!position.lineage().isEmpty()) {
            json.add("forks", position.lineage().toString());
        }
        return json.add("matched", position.matched())
                .add("end", position.end())
                .add("lastEpoch", position.lastEpoch())
                .add("committed", position.committed())
                .add("complete", position.isComplete())
                .build();
    }

    public static LogPosition position(JsonObject json) {
        return new LogPosition(
                uuid(json, "node"),
                number(json, "promised"),
                currentEpoch(json),
                number(json, "matched"),
                number(json, "end"),
                number(json, "lastEpoch"),
                number(json, "committed"),
                json.getBoolean("complete", false),
                known(json),
                Lineage.parse(json.getString("forks", "")));
    }

    private static Optional<Holdings> known(JsonObject json) {
        return json.containsKey("known") ? Optional.of(holdings(object(json, "known"))) : Optional.empty();
    }

    private static JsonObject write(Holdings known) {
        JsonObjectBuilder ends = JSON.createObjectBuilder();
        known.ends().forEach((node, end) -> ends.add(node.toString(), end));
        JsonObjectBuilder json = JSON.createObjectBuilder();
        add(json, known.currentEpoch());
        return json.add("start", known.start()).add("ends", ends).build();
    }

    private static Holdings holdings(JsonObject json) {
        Map<UUID, Long> ends = new HashMap<>();
        JsonObject written = object(json, "ends");
        written.keySet().forEach(node -> ends.put(uuid(node, node), number(written, node)));
        return new Holdings(
                currentEpoch(json).orElseThrow(() -> bad("\"logId\" is missing")), number(json, "start"), ends);
    }

    public static JsonObject write(VoteRequest request) {
        JsonObjectBuilder json = JSON.createObjectBuilder()
                .add("epoch", request.vote().epoch())
                .add("candidate", request.vote().candidate().toString())
                .add("url", request.url().toString());
        request.logId().ifPresent(log -> json.add("logId", log.toString()));
        request.members().ifPresent(members -> json.add("members", members.text()));
        return json.build();
    }

    /** @throws NotAcknowledgedException if the body is anything else */
    public static VoteRequest voteRequest(byte[] body) {
        return read(body, "a vote request", json -> {
            long epoch = number(json, "epoch");
            if (epoch < 1) {
                throw bad("\"epoch\" must be at least 1");
            }
            return new VoteRequest(
                    new Vote(epoch, uuid(json, "candidate")),
                    URI.create(string(json, "url")),
                    json.containsKey("logId") ? Optional.of(uuid(json, "logId")) : Optional.empty(),
                    parsed(json, Members::parse));
        });
    }

    public static JsonObject write(PreVoteRequest request) {
        JsonObjectBuilder json = JSON.createObjectBuilder()
                .add("candidate", request.candidate().toString())
                .add("url", request.url().toString())
                .add("matched", request.matched())
                .add("end", request.end());
        request.known().ifPresent(known -> json.add("known", write(known)));
        request.logId().ifPresent(log -> json.add("logId", log.toString()));
        request.members().ifPresent(members -> json.add("members", members.text()));
        return json.build();
    }

    /** @throws NotAcknowledgedException if the body is anything else */
    public static PreVoteRequest preVoteRequest(byte[] body) {
        return read(
                body,
                "a pre-vote request",
                json -> new PreVoteRequest(
                        uuid(json, "candidate"),
                        URI.create(string(json, "url")),
                        json.containsKey("logId") ? Optional.of(uuid(json, "logId")) : Optional.empty(),
                        number(json, "matched"),
                        number(json, "end"),
                        parsed(json, Members::parse),
                        known(json)));
    }

    static <T> T read(byte[] body, String what, Function<JsonObject, T> read) {
        try (JsonReader reader = JSON.createReader(new ByteArrayInputStream(body))) {
            return read.apply(reader.readObject());
        } catch (JsonException | IllegalArgumentException | IllegalStateException e) {
            throw bad("the body is not " + what);
        }
    }

    public static JsonObject write(Handover handover) {
        JsonObjectBuilder json = JSON.createObjectBuilder();
        add(json, handover.over());
        return (handover.isForSlowness() ? json.add("slow", true) : json).build();
    }

    /** @throws NotAcknowledgedException if the body is anything else */
    public static Handover handover(byte[] body) {
        return read(
                body,
                "an epoch",
                json -> new Handover(
                        currentEpoch(json).orElseThrow(() -> bad("\"logId\" is missing")),
                        json.getBoolean("slow", false)));
    }

    public static JsonObject write(ReadIndex index) {
        JsonObjectBuilder json = JSON.createObjectBuilder();
        add(json, index.currentEpoch());
        return json.add("committed", index.offset()).build();
    }

    public static ReadIndex readIndex(JsonObject json) {
        return new ReadIndex(
                currentEpoch(json).orElseThrow(() -> bad("\"logId\" is missing")), number(json, "committed"));
    }

    /** The additional members of the problem document of a refusal. */
    public static JsonObject write(ReplicationRefusedException refused) {
        JsonObjectBuilder json =
                JSON.createObjectBuilder().add("end", refused.end()).add("promised", refused.epoch());
        refused.currentEpoch().ifPresent(currentEpoch -> add(json, currentEpoch));
        refused.members().ifPresent(members -> json.add("members", members.text()));
        return json.build();
    }

    /** The additional members of the problem document of a mismatch. */
    public static JsonObject write(MismatchException differs) {
        return JSON.createObjectBuilder()
                .add("end", differs.end())
                .add("lastEpoch", differs.epoch())
                .build();
    }

    /**
     * Turns a problem document into an exception.
     *
     * @param status the HTTP status of the answer
     */
    public static RuntimeException failure(int status, JsonObject problem) {
        String type = problem.getString("type", "");
        String detail = problem.getString("detail", "no detail");
        if (type.equals(MISMATCH)) {
            return new MismatchException(number(problem, "end"), number(problem, "lastEpoch"));
        }
        for (Reason reason : Reason.values()) {
            if (type.equals(PROBLEM + reason.wireName())) {
                return new ReplicationRefusedException(
                        reason,
                        detail,
                        currentEpoch(problem),
                        number(problem, "promised"),
                        number(problem, "end"),
                        parsed(problem, Members::parse));
            }
        }
        return new NotAcknowledgedException("status " + status + ": " + detail, status == 413);
    }

    private static void add(JsonObjectBuilder json, Epoch currentEpoch) {
        json.add("logId", currentEpoch.logId().toString()).add("epoch", currentEpoch.number());
    }

    private static Optional<Epoch> currentEpoch(JsonObject json) {
        return json.containsKey("logId")
                ? Optional.of(new Epoch(uuid(json, "logId"), number(json, "epoch")))
                : Optional.empty();
    }

    static long number(JsonObject json, String member) {
        if (json.get(member) instanceof JsonNumber number && number.isIntegral()) {
            try {
                return number.longValueExact();
            } catch (ArithmeticException e) {
                throw bad("\"" + member + "\" is too large");
            }
        }
        throw bad("the number \"" + member + "\" is missing");
    }

    /** The members or their version; empty if the object has none. */
    static <T> Optional<T> parsed(JsonObject json, Function<String, T> parse) {
        try {
            return json.containsKey("members") ? Optional.of(parse.apply(string(json, "members"))) : Optional.empty();
        } catch (IllegalArgumentException e) {
            throw bad("\"members\" is not a list of members");
        }
    }

    static JsonObject object(JsonObject json, String member) {
        if (json.get(member) instanceof JsonObject object) {
            return object;
        }
        throw bad("the object \"" + member + "\" is missing");
    }

    static UUID uuid(JsonObject json, String member) {
        return uuid(string(json, member), member);
    }

    private static UUID uuid(String text, String member) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw bad("\"" + member + "\" is not a UUID");
        }
    }

    static String string(JsonObject json, String member) {
        if (json.get(member) instanceof JsonString text) {
            return text.getString();
        }
        throw bad("the text \"" + member + "\" is missing");
    }

    private static NotAcknowledgedException bad(String what) {
        return new NotAcknowledgedException("invalid JSON: " + what, false);
    }
}
