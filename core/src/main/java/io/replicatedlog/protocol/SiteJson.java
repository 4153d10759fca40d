package io.replicatedlog.protocol;

import static io.replicatedlog.protocol.WireJson.JSON;
import static io.replicatedlog.protocol.WireJson.number;
import static io.replicatedlog.protocol.WireJson.object;
import static io.replicatedlog.protocol.WireJson.string;
import static io.replicatedlog.protocol.WireJson.uuid;

import io.replicatedlog.identity.Lineage;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import jakarta.json.JsonArray;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import jakarta.json.JsonString;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** The JSON of a {@link SiteCall} and its answer, with the rules of {@link WireJson}. Stateless. */
public final class SiteJson {

    private static final String LOG_ID = "logId";
    private static final String MEMBERS = "members";
    private static final String ORDER = "order";
    private static final String LAG = "lagMs";
    private static final String PROBLEM = "problem";

    private SiteJson() {}

    public static JsonObject write(SiteCall call) {
        JsonObjectBuilder json = call.order().map(SiteJson::write).orElseGet(JSON::createObjectBuilder);
        return json.add("report", write(call.report())).build();
    }

    private static JsonObjectBuilder write(SiteCall.Order order) {
        return switch (order) {
            case SiteCall.HandOver(UUID logId, Members next, String writer) ->
                order("hand-over", logId).add(MEMBERS, next.text()).add("writer", writer);
            case SiteCall.Fork(UUID parent, Members next) ->
                order("fork", parent).add(MEMBERS, next.text());
            case SiteCall.Rejoin(UUID logId, SiteReport active) ->
                order("rejoin", logId).add("active", write(active));
        };
    }

    private static JsonObjectBuilder order(String name, UUID logId) {
        return JSON.createObjectBuilder().add(ORDER, name).add(LOG_ID, logId.toString());
    }

    /** @throws NotAcknowledgedException if the body is anything else */
    public static SiteCall call(byte[] body) {
        return WireJson.read(
                body,
                "a report of a site",
                json -> new SiteCall(
                        report(object(json, "report")),
                        json.containsKey(ORDER) ? Optional.of(order(json)) : Optional.empty()));
    }

    private static SiteCall.Order order(JsonObject json) {
        UUID logId = uuid(json, LOG_ID);
        return switch (string(json, ORDER)) {
            case "hand-over" -> new SiteCall.HandOver(logId, members(json), string(json, "writer"));
            case "fork" -> new SiteCall.Fork(logId, members(json));
            case "rejoin" -> new SiteCall.Rejoin(logId, report(object(json, "active")));
            default -> throw new IllegalArgumentException("Unknown order");
        };
    }

    private static Members members(JsonObject json) {
        return Members.parse(string(json, MEMBERS));
    }

    public static JsonObject write(SiteReport report) {
        JsonObjectBuilder json = JSON.createObjectBuilder()
                .add("url", report.sender().url().toString())
                .add("node", report.node().toString())
                .add("saved", JSON.createArrayBuilder(report.saved()));
        report.copy()
                .ifPresent(copy -> json.add(LOG_ID, copy.logId().toString())
                        .add("forks", copy.lineage().toString())
                        .add(MEMBERS, copy.members().text())
                        .add("start", copy.start())
                        .add("committed", copy.committed())
                        .add("end", copy.end())
                        .add("lastMs", copy.lastMs())
                        .add("grade", copy.grade().name()));
        report.lagMs().ifPresent(lagMs -> json.add(LAG, lagMs));
        report.problem().ifPresent(problem -> json.add(PROBLEM, problem));
        return json.build();
    }

    public static SiteReport report(JsonObject json) {
        return new SiteReport(
                new Member(URI.create(string(json, "url"))),
                uuid(json, "node"),
                json.containsKey(LOG_ID) ? Optional.of(copy(json)) : Optional.empty(),
                json.containsKey(LAG) ? OptionalLong.of(number(json, LAG)) : OptionalLong.empty(),
                json.containsKey(PROBLEM) ? Optional.of(string(json, PROBLEM)) : Optional.empty(),
                json.get("saved") instanceof JsonArray saved ? saved.getValuesAs(JsonString::getString) : List.of());
    }

    private static SiteReport.Copy copy(JsonObject json) {
        return new SiteReport.Copy(
                uuid(json, LOG_ID),
                Lineage.parse(string(json, "forks")),
                members(json),
                number(json, "start"),
                number(json, "committed"),
                number(json, "end"),
                number(json, "lastMs"),
                SiteReport.Grade.valueOf(string(json, "grade")));
    }
}
