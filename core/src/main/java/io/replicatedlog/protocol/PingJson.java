package io.replicatedlog.protocol;

import static io.replicatedlog.protocol.WireJson.JSON;
import static io.replicatedlog.protocol.WireJson.number;
import static io.replicatedlog.protocol.WireJson.object;
import static io.replicatedlog.protocol.WireJson.string;
import static io.replicatedlog.protocol.WireJson.uuid;

import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.NodeReport.Flag;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The JSON of a {@link Ping} and of its response, with the rules of {@link WireJson}. Unknown flags are ignored. Stateless. */
public final class PingJson {

    private static final String REPORT = "report";
    private static final String PADDING = "padding";
    private static final String SPACES = " ".repeat(Ping.PADDING_BYTES);

    private PingJson() {}

    public static JsonObject write(Ping ping) {
        JsonObjectBuilder json =
                body(ping.sender(), ping).add("keepalive", ping.epoch()).add("tripMs", ping.tripMs());
        ping.logId().ifPresent(log -> json.add("logId", log.toString()));
        ping.members().ifPresent(members -> json.add("members", members.text()));
        return json.build();
    }

    /**
     * Reads a call at the path that pings share with pre-votes.
     *
     * @return empty for a pre-vote request
     * @throws NotAcknowledgedException if the body is neither
     */
    public static Optional<Ping> ping(byte[] body) {
        return WireJson.read(
                body,
                "a ping",
                json -> Optional.of(json)
                        .filter(any -> json.containsKey("keepalive"))
                        .map(PingJson::ping));
    }

    private static Ping ping(JsonObject json) {
        return new Ping(
                report(object(json, REPORT)),
                json.containsKey("logId") ? Optional.of(uuid(json, "logId")) : Optional.empty(),
                WireJson.parsed(json, Members::parse),
                number(json, "keepalive"),
                json.getInt("tripMs", (int) Timing.UNKNOWN),
                json.containsKey(PADDING));
    }

    /** Writes the response to a ping. */
    public static JsonObject write(NodeReport report, Ping answered) {
        return body(report, answered).build();
    }

    /** Reads the response to a ping. */
    public static NodeReport response(JsonObject json) {
        return report(object(json, REPORT));
    }

    private static JsonObjectBuilder body(NodeReport report, Ping ping) {
        JsonObjectBuilder json = JSON.createObjectBuilder()
                .add(
                        REPORT,
                        JSON.createObjectBuilder()
                                .add("node", report.node().toString())
                                .add("url", report.url().toString())
                                .add(
                                        "flags",
                                        report.flags().stream().map(Flag::name).collect(Collectors.joining(" ")))
                                .add("fsyncMs", report.fsyncMs())
                                .add("disk", write(report.disk()))
                                .add("process", write(report.process()))
                                .add("majorityMs", report.majorityMs()));
        return ping.isPadded() ? json.add(PADDING, SPACES) : json;
    }

    private static NodeReport report(JsonObject json) {
        List<String> flags = List.of(string(json, "flags").split(" "));
        return new NodeReport(
                uuid(json, "node"),
                URI.create(string(json, "url")),
                Stream.of(Flag.values())
                        .filter(flag -> flags.contains(flag.name()))
                        .collect(Collectors.toCollection(() -> EnumSet.noneOf(Flag.class))),
                number(json, "fsyncMs"),
                timing(object(json, "disk")),
                timing(object(json, "process")),
                number(json, "majorityMs"));
    }

    private static JsonObjectBuilder write(Timing timing) {
        return JSON.createObjectBuilder().add("usualMs", timing.usualMs()).add("lastingMs", timing.lastingMs());
    }

    private static Timing timing(JsonObject json) {
        return new Timing(number(json, "usualMs"), number(json, "lastingMs"));
    }
}
