package io.replicatedlog.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.disk.SimulatedDisk;
import java.io.IOException;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StandbyIdentityTest {

    /** Of a node after a switch and a takeover. No byte of it may change. */
    private static final String VERSION_8 = """
            replicated-log identity 8
            node e03ed2f9-dee6-4a92-8571-fa8eed962bff
            promised 1799519888446093
            candidate e03ed2f9-dee6-4a92-8571-fa8eed962bff
            log-id 37c8b91e-998c-404b-81a0-195d62e4e3f2
            epoch 1799519888446094
            committed 3
            matched 0
            complete true
            members 4.1799519895666994.0 https://localhost:18443#118b9532-421d-4130-bd67-40dc933750b1
            forks 3/3e3ee8d6-8952-4ef6-b098-0e99350533df
            crc32c e8aa8ed1
            """;

    @Test
    void shouldReadAndWriteTheTurn() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        disk.replace(IdentityFile.NAME, VERSION_8.getBytes(UTF_8));

        Identity stored = IdentityFile.read(disk, false).orElseThrow();
        IdentityFile.create(disk, stored);

        assertThat(stored.turn()).isEqualTo(4);
        assertThat(disk.read(IdentityFile.NAME).orElseThrow()).asString(UTF_8).isEqualTo(VERSION_8);
    }

    @Test
    void shouldKeepEarlierReleasesFromALogThatHasChangedItsSite() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        UUID id = new UUID(0, 1);

        IdentityFile.create(disk, Identity.create(id).turned(id, Lineage.NONE, Members.NONE.fenced(), true));

        assertThat(disk.read(IdentityFile.NAME).orElseThrow()).asString(UTF_8).startsWith("replicated-log identity 8");
    }
}
