package io.replicatedlog.system.postgres;

import static io.replicatedlog.system.fixture.DatabaseCommands.post;
import static io.replicatedlog.system.fixture.DatabaseCommands.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.DatabaseCommands;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import io.replicatedlog.system.fixture.WithPostgres;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Gives each test an empty database, and an empty log with TLS and tokens. The commands know only a secondary. */
@Timeout(240)
@ExtendWith(SharedSecuredCluster.class)
abstract class BesideDatabase extends WithPostgres {

    SecuredCluster cluster;
    LogClient log;
    DatabaseCommands commands;

    @BeforeEach
    void empty(SecuredCluster shared) {
        cluster = shared;
        commands = new DatabaseCommands(cluster, DatabaseCommands.secondaryOf(cluster));
        log = cluster.awaitPrimary().admin();
        assertThat(log.post("/api/test/clean", "").status()).isEqualTo(200);
    }

    @AfterEach
    void stopCommands() {
        commands.close();
    }

    void trimAll() {
        trim(log.append("last", 3).offset());
    }

    void trim(long before) {
        post(log, "trim", "{'force':true,'before':" + before + "}");
        soon().until(() -> cluster.members.stream()
                .allMatch(member -> member.admin().cluster().getInt("start")
                        == log.cluster().getInt("start")));
    }
}
