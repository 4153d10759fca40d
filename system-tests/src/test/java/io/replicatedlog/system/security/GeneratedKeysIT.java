package io.replicatedlog.system.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.SecuredCluster;
import io.replicatedlog.system.fixture.SharedSecuredCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Damage to the key files that a node generates does not keep it from starting. */
@ExtendWith(SharedSecuredCluster.class)
@Alone
class GeneratedKeysIT {

    @Test
    void shouldServeTlsAfterACrashHasZeroedItsGeneratedKeys(SecuredCluster cluster) throws IOException {
        SecuredCluster.Member member = cluster.members.get(2);
        LibertyNode node = member.node();
        node.kill();
        try (Stream<Path> files = Files.walk(node.data().getParent())) {
            List<Path> generated = files.filter(file -> file.toString().matches(".*[.](p12|keys)"))
                    .toList();
            assertThat(generated).map(file -> file.getFileName().toString()).contains("node.p12", "trust.p12");
            for (Path file : generated) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
        }

        cluster.start();

        assertThat(member.admin().append("over-tls", 3, 10_000).status()).isEqualTo(200);
    }
}
