package io.replicatedlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Holdings;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.LogPosition;
import io.replicatedlog.identity.Vote;
import io.replicatedlog.protocol.ReplicationRefusedException.Reason;
import jakarta.json.Json;
import jakarta.json.JsonObject;
import jakarta.json.JsonReader;
import jakarta.json.JsonValue;
import java.io.StringReader;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Nodes read each object that other nodes write, and reject all others. */
class WireJsonTest {

    private static final UUID NODE = new UUID(-8, 8);
    private static final Epoch EPOCH = new Epoch(new UUID(1, -1), Long.MAX_VALUE);
    private static final VoteRequest VOTE_REQUEST = new VoteRequest(
            new Vote(7, NODE), URI.create("http://candidate:8080"), Optional.of(new UUID(2, 2)), Optional.empty());

    @Test
    void shouldReadTheAcknowledgementThatItWrote() {
        for (long end : new long[] {0, 17, Long.MAX_VALUE}) {
            for (long refill : new long[] {0, 1, Long.MAX_VALUE}) {
                Acknowledgement written = new Acknowledgement(NODE, end, refill);

                assertThat(WireJson.acknowledgement(parse(WireJson.write(written))))
                        .isEqualTo(written);
            }
        }
    }

    @Test
    void shouldCarryTheTimesOfAnAcknowledgement() {
        Acknowledgement plain = new Acknowledgement(NODE, 17, 0);
        assertThat(parse(WireJson.write(plain)).getInt("recordVersion")).isEqualTo(3);

        Acknowledgement timed = plain.with(new NodeTimes(3, 4));

        assertThat(WireJson.acknowledgement(parse(WireJson.write(timed)))).isEqualTo(timed);
    }

    @Test
    void shouldReadThePositionThatItWrote() {
        for (Optional<Epoch> currentEpoch : List.of(Optional.<Epoch>empty(), Optional.of(EPOCH))) {
            for (boolean isComplete : new boolean[] {true, false}) {
                LogPosition written = new LogPosition(
                        NODE,
                        5,
                        currentEpoch,
                        2,
                        Long.MAX_VALUE,
                        4,
                        3,
                        isComplete,
                        currentEpoch.map(
                                known -> new Holdings(known, 2, Map.of(NODE, 7L, EPOCH.logId(), Long.MAX_VALUE))));

                assertThat(WireJson.position(parse(WireJson.write(written).toString())))
                        .isEqualTo(written);
            }
        }
    }

    @Test
    void shouldReadTheLineageOfAPosition() {
        LogPosition written = new LogPosition(
                NODE, 5, Optional.of(EPOCH), 1, 4, 3, 2, true, Optional.empty(), Lineage.NONE.forked(NODE, 2));

        assertThat(WireJson.position(WireJson.write(written))).isEqualTo(written);
    }

    @Test
    void shouldReadTheVoteAndPreVoteRequestsThatItWrote() {
        URI url = URI.create("https://[::1]:9443/a%20b?c=d");
        for (Optional<UUID> log : List.of(Optional.<UUID>empty(), Optional.of(new UUID(2, 2)))) {
            VoteRequest vote = new VoteRequest(new Vote(7, NODE), url, log, Optional.empty());
            PreVoteRequest preVote = new PreVoteRequest(NODE, url, log, 7, Long.MAX_VALUE, Optional.empty());

            assertThat(WireJson.voteRequest(bytes(WireJson.write(vote).toString())))
                    .isEqualTo(vote);
            assertThat(WireJson.preVoteRequest(bytes(WireJson.write(preVote).toString())))
                    .isEqualTo(preVote);
        }
    }

    @Test
    void shouldReadTheReadIndexThatItWrote() {
        ReadIndex written = new ReadIndex(EPOCH, Long.MAX_VALUE);

        assertThat(WireJson.readIndex(parse(WireJson.write(written).toString())))
                .isEqualTo(written);
        refuses(() -> WireJson.readIndex(parse("{\"committed\":7}")));
        refuses(() -> WireJson.readIndex(WireJson.write(new Handover(EPOCH, false))));
    }

    @Test
    void shouldReadTheHandoverThatItWroteAndRefuseOtherBodies() {
        for (Handover written : List.of(new Handover(EPOCH, false), new Handover(EPOCH, true))) {
            assertThat(WireJson.handover(bytes(WireJson.write(written).toString())))
                    .isEqualTo(written);
        }

        String valid = WireJson.write(new Handover(new Epoch(new UUID(1, 1), 7), false))
                .toString();
        for (String body : List.of(
                "",
                "{",
                "[]",
                "{}",
                "{\"epoch\":7}",
                valid.replace("\"epoch\"", "\"era\""),
                valid.replace(":7", ":7.5"),
                valid.replace("logId\":\"", "logId\":\"x"))) {
            refuses(() -> WireJson.handover(bytes(body)));
        }
    }

    @Test
    void shouldOmitARefillThatHasEnded() {
        assertThat(parse(WireJson.write(new Acknowledgement(NODE, 1, 0)))).doesNotContainKey("refill");
        assertThat(WireJson.acknowledgement(parse("{\"end\":1,\"node\":\"" + NODE + "\"}"))
                        .isComplete())
                .isTrue();
        assertThat(new Acknowledgement(NODE, 1, 77).isComplete()).isFalse();
    }

    @Test
    void shouldReadEveryRefusalThatItWrote() {
        for (Reason reason : Reason.values()) {
            for (Optional<Epoch> currentEpoch : List.of(Optional.<Epoch>empty(), Optional.of(EPOCH))) {
                ReplicationRefusedException written = new ReplicationRefusedException(
                        reason, "stop the older primary", currentEpoch, 9, 17, Optional.empty());

                RuntimeException read = WireJson.failure(
                        409,
                        problem(WireJson.PROBLEM + reason.wireName(), written.getMessage(), WireJson.write(written)));

                assertThat(read).isInstanceOf(ReplicationRefusedException.class).hasMessage("stop the older primary");
                ReplicationRefusedException refused = (ReplicationRefusedException) read;
                assertThat(refused.reason()).isEqualTo(reason);
                assertThat(refused.currentEpoch()).isEqualTo(currentEpoch);
                assertThat(refused.epoch()).isEqualTo(9);
                assertThat(refused.end()).isEqualTo(17);
            }
        }
    }

    @Test
    void shouldReadTheMismatchThatItWrote() {
        RuntimeException read = WireJson.failure(
                409, problem(WireJson.PROBLEM + "mismatch", "look at 4", WireJson.write(new MismatchException(4, 2))));

        assertThat(read).isInstanceOf(MismatchException.class);
        assertThat(((MismatchException) read).end()).isEqualTo(4);
        assertThat(((MismatchException) read).epoch()).isEqualTo(2);
    }

    @Test
    void shouldReturnTheDetailOfAnyOtherProblem() {
        JsonObject tooLarge = problem(WireJson.PROBLEM + "too-large", "split it", JsonValue.EMPTY_JSON_OBJECT);

        RuntimeException read = WireJson.failure(413, tooLarge);

        assertThat(read).isInstanceOf(NotAcknowledgedException.class).hasMessage("status 413: split it");
        assertThat(((NotAcknowledgedException) read).isTooLarge()).isTrue();
        assertThat(((NotAcknowledgedException) WireJson.failure(500, tooLarge)).isTooLarge())
                .isFalse();
        assertThat(WireJson.failure(502, JsonValue.EMPTY_JSON_OBJECT)).hasMessage("status 502: no detail");
    }

    @Test
    void shouldIgnoreUnknownMembers() {
        assertThat(WireJson.acknowledgement(parse("{\"end\":1,\"node\":\"" + NODE + "\",\"later\":{\"more\":[]}}")))
                .isEqualTo(new Acknowledgement(NODE, 1, 0));
    }

    @Test
    void shouldReadAPositionWithoutTheMemberCompleteAsIncomplete() {
        JsonObject silent = Json.createObjectBuilder(
                        WireJson.write(new LogPosition(NODE, 1, Optional.empty(), 0, 0, 0, 0, true, Optional.empty())))
                .remove("complete")
                .build();

        assertThat(WireJson.position(silent).isComplete()).isFalse();
    }

    @Test
    void shouldRefuseAnAnswerWithAMissingOrInvalidMember() {
        JsonObject position =
                WireJson.write(new LogPosition(NODE, 5, Optional.of(EPOCH), 1, 4, 3, 2, true, Optional.empty()));
        for (String member : List.of("node", "promised", "epoch", "matched", "end", "lastEpoch", "committed")) {
            refuses(() -> WireJson.position(
                    Json.createObjectBuilder(position).remove(member).build()));
            refuses(() -> WireJson.position(
                    Json.createObjectBuilder(position).add(member, true).build()));
            refuses(() -> WireJson.position(
                    Json.createObjectBuilder(position).add(member, 1.5).build()));
        }
        refuses(() -> WireJson.acknowledgement(parse("{\"end\":1}")));
        refuses(() -> WireJson.acknowledgement(parse("{\"node\":\"" + NODE + "\"}")));
        refuses(() -> WireJson.acknowledgement(parse("{\"end\":1,\"node\":\"none\"}")));
        refuses(() -> WireJson.acknowledgement(parse("{\"end\":\"1\",\"node\":\"" + NODE + "\"}")));
        refuses(() -> WireJson.acknowledgement(parse("{\"end\":1,\"node\":\"" + NODE + "\",\"refill\":true}")));
        refuses(() -> WireJson.acknowledgement(parse("{\"end\":1e99,\"node\":\"" + NODE + "\"}")));
    }

    /** Members that should be numbers or strings may have any type in the answer of a proxy. */
    @Test
    void shouldReadAProblemOfAnyForm() {
        JsonObject strange = parse("{\"type\":7,\"detail\":[],\"end\":\"x\"}");

        assertThat(WireJson.failure(500, strange)).isInstanceOf(NotAcknowledgedException.class);
        refuses(() -> WireJson.failure(409, parse("{\"type\":\"" + WireJson.PROBLEM + "fenced\"}")));
        refuses(() -> WireJson.failure(409, parse("{\"type\":\"" + WireJson.PROBLEM + "mismatch\"}")));
    }

    @Test
    void shouldRefuseAnInvalidVoteRequest() {
        String valid = WireJson.write(VOTE_REQUEST).toString();

        assertThat(invalid(
                        valid,
                        valid.replace("\"epoch\":7", "\"epoch\":0"),
                        valid.replace("\"epoch\":7", "\"epoch\":-1"),
                        valid.replace("\"epoch\":7", "\"epoch\":7.5"),
                        valid.replace("\"epoch\":7", "\"epoch\":99999999999999999999"),
                        valid.replace("\"epoch\":7", "\"epoch\":\"7\"")))
                .doesNotContain(valid)
                .allSatisfy(body -> refuses(() -> WireJson.voteRequest(bytes(body))));
    }

    @Test
    void shouldRefuseAnInvalidPreVoteRequest() {
        String valid = WireJson.write(
                        new PreVoteRequest(NODE, VOTE_REQUEST.url(), VOTE_REQUEST.logId(), 7, 17, Optional.empty()))
                .toString();

        assertThat(invalid(
                        valid,
                        valid.replace("\"matched\":7", "\"matched\":7.5"),
                        valid.replace("\"matched\":7", "\"matched\":\"7\""),
                        valid.replace("\"matched\"", "\"known\""),
                        valid.replace("\"end\":17", "\"end\":99999999999999999999"),
                        valid.replace("\"end\"", "\"until\"")))
                .doesNotContain(valid)
                .allSatisfy(body -> refuses(() -> WireJson.preVoteRequest(bytes(body))));
    }

    /** Adds the bodies that are invalid for both requests of a candidate. */
    private static List<String> invalid(String valid, String... bodies) {
        return Stream.concat(
                        Stream.of(bodies),
                        Stream.of(
                                "",
                                "7",
                                "[]",
                                "null",
                                "{",
                                "{}",
                                valid.replace(NODE.toString(), "none"),
                                valid.replace("http://candidate:8080", "http://a b"),
                                valid.replace("logId\":\"", "logId\":\"x"),
                                valid.replace("\"candidate\"", "\"who\""),
                                valid.replace("\"url\"", "\"where\"")))
                .toList();
    }

    @Test
    void shouldParseOrRefuseRandomBytes() {
        byte[] valid = bytes(WireJson.write(VOTE_REQUEST).toString());
        Seeds.each(2_000, random -> {
            byte[] hostile = valid.clone();
            for (int changes = 1 + random.nextInt(4); changes > 0; changes--) {
                hostile[random.nextInt(hostile.length)] = (byte) random.nextInt(256);
            }
            try {
                assertThat(WireJson.voteRequest(hostile).vote().epoch()).isPositive();
            } catch (NotAcknowledgedException e) {
                assertThat(e).hasMessageContaining("invalid JSON");
            }
        });
    }

    private static void refuses(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(NotAcknowledgedException.class);
    }

    private static JsonObject problem(String type, String detail, JsonObject members) {
        return Json.createObjectBuilder(members)
                .add("type", type)
                .add("detail", detail)
                .build();
    }

    private static JsonObject parse(String json) {
        try (JsonReader reader = Json.createReader(new StringReader(json))) {
            return reader.readObject();
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }
}
