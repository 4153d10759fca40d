package io.replicatedlog.protocol;

import io.replicatedlog.protocol.NodeReport.Flag;
import jakarta.json.JsonObject;
import jakarta.json.JsonObjectBuilder;
import java.net.URI;
import java.util.Set;
import java.util.UUID;

/**
 * Lets pings pass during a rolling upgrade from 0.10.0, and has no other use. Such a node knows a ping as a pre-vote request with the
 * field {@code keepalive}, responds with the position of its log, and sends no {@link NodeReport}.
 */
final class FormerPings {

    private FormerPings() {}

    /** Adds the fields that it requires in a request, although it uses only the first two. */
    static JsonObjectBuilder asPreVote(JsonObjectBuilder ping, NodeReport sender) {
        return ping.add("candidate", sender.node().toString())
                .add("url", sender.url().toString())
                .add("matched", 0)
                .add("end", 0);
    }

    /** Adds the fields that it requires in a response, although it uses none. */
    static JsonObjectBuilder asPosition(JsonObjectBuilder response, NodeReport receiver) {
        Set.of("promised", "matched", "end", "lastEpoch", "committed").forEach(field -> response.add(field, 0));
        return response.add("node", receiver.node().toString());
    }

    static NodeReport ofSender(JsonObject request) {
        return assumed(WireJson.uuid(request, "candidate"), URI.create(WireJson.string(request, "url")));
    }

    static NodeReport ofReceiver(JsonObject position, URI called) {
        return assumed(WireJson.uuid(position, "node"), called);
    }

    /** The node can lead, but is no reason to replace a slow primary. It may be storing a batch at any time, so it gets the longest wait. */
    private static NodeReport assumed(UUID node, URI url) {
        return new NodeReport(
                node,
                url,
                Set.of(Flag.STORING, Flag.WITHOUT_PRIMARY, Flag.REACHES_MAJORITY),
                0,
                Timing.NONE,
                Timing.NONE,
                Integer.MAX_VALUE);
    }
}
