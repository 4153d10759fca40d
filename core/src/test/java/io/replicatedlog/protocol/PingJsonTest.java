package io.replicatedlog.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.NodeReport.Flag;
import jakarta.json.JsonObject;
import java.net.URI;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PingJsonTest {

    private static final URI URL = URI.create("http://node1:8080");
    private static final URI CALLED = URI.create("http://node2:8080");
    private static final UUID NODE = new UUID(1, 2);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadWhatItWroteAndPadBothDirections(boolean isPadded) {
        Set<Flag> flags = isPadded ? Set.of() : EnumSet.allOf(Flag.class);
        NodeReport report = new NodeReport(NODE, URL, flags, 3, new Timing(4, 5), new Timing(6, Timing.UNKNOWN), 7);
        Ping ping = new Ping(
                report,
                Optional.of(new UUID(3, 4)),
                Optional.of(Members.of(List.of(URL, CALLED))),
                1L << 50,
                9,
                isPadded);

        JsonObject request = PingJson.write(ping);
        JsonObject response = PingJson.write(report, ping);

        assertThat(PingJson.ping(bytes(request))).contains(ping);
        assertThat(PingJson.response(response)).isEqualTo(report);
        assertThat(List.of(request, response))
                .allMatch(json -> bytes(json).length > 1_500 == isPadded, "needs a full packet");
    }

    @Test
    void shouldLeaveAPreVoteRequestAlone() {
        PreVoteRequest request = new PreVoteRequest(NODE, URL, Optional.empty(), 1, 2, Optional.empty());

        assertThat(PingJson.ping(bytes(WireJson.write(request)))).isEmpty();
    }

    private static byte[] bytes(JsonObject json) {
        return json.toString().getBytes(UTF_8);
    }
}
