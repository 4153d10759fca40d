package io.replicatedlog.system.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredSites;
import io.replicatedlog.system.fixture.SecuredSites.Member;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;

/** Two running sites, with appends at the primary of the first one. */
record LogWithStandby(SecuredSites sites, Member primary) implements StandbyPair {

    private static final String BODY = LogClient.body("x".repeat(100), "majority");

    @Override
    public Writer connect() throws IOException {
        AppendConnection connection = new AppendConnection(new AppendTarget(
                URI.create(primary.url() + "/api/v1/append"), sites.trust, Optional.of(sites.adminToken), BODY));
        return new Writer() {
            @Override
            public void append() throws IOException {
                connection.append();
            }

            @Override
            public void close() throws IOException {
                connection.close();
            }
        };
    }

    @Override
    public long appendProbe() {
        return succeeded(primary.admin().append("probe", "majority")).offset();
    }

    @Override
    public long readableAtStandby() {
        LogClient standby = sites.away.members().getFirst().admin();
        return succeeded(standby.get("/api/v1/entries?level=committed&limit=1"))
                        .json()
                        .getJsonNumber("committed")
                        .longValue()
                - 1;
    }

    private static LogClient.Answer succeeded(LogClient.Answer answer) {
        assertThat(answer.status()).as(answer::body).isEqualTo(200);
        return answer;
    }

    @Override
    public void freezeStandby() {
        sites.away.nodes().forEach(LibertyNode::freeze);
    }

    @Override
    public void thawStandby() {
        sites.away.nodes().forEach(LibertyNode::thaw);
    }

    @Override
    public void endStandby() {
        sites.away.nodes().forEach(LibertyNode::kill);
    }
}
