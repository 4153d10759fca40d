package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LogClient.Answer;
import io.replicatedlog.system.fixture.OutsidePrograms;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** After a restore, only the first node has the entries. They must survive trouble with its link while it fills the other nodes. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Alone
@OutsidePrograms
class InterruptedRestoreIT {

    private static RestoreDrill drill;

    @BeforeAll
    static void takeBackup() throws IOException, GeneralSecurityException {
        drill = RestoreDrill.prepare("interrupted-restore");
    }

    @AfterAll
    static void stop() {
        if (drill != null) {
            drill.close();
        }
    }

    @Test
    void shouldResumeTheCopyAfterTheFirstNodeWasCutOff() {
        drill.restore(RestoreDrill.USUAL_MBIT);
        drill.awaitCopied(4_000);

        drill.first().uplink().cut();
        assertThat(drill.copied()).allMatch(entries -> entries < RestoreDrill.ENTRIES);
        drill.watchFor(Duration.ofSeconds(3));
        for (String read : List.of("entries", "entries/0", "messages", "streams", "backup?level=committed")) {
            Answer part = drill.furthestOfTheOthers().admin().get("/api/v1/" + read);
            assertThat(part.status()).as(read).isEqualTo(503);
            assertThat(part.body()).contains("may lack restored entries");
        }
        drill.first().uplink().reconnect();

        drill.assertCompletes();
    }

    @Test
    void shouldCompleteTheCopyOverAThinLinkAndShowItsProgress() {
        drill.restore(8);

        drill.awaitCopied(6_000);
        int shown = drill.copiedAccordingToStatus();
        assertThat(shown).isBetween(1, 2 * RestoreDrill.ENTRIES - 6_000);
        drill.awaitCopied(shown + 6_000);
        assertThat(drill.copiedAccordingToStatus()).isGreaterThan(shown);

        drill.assertCompletes();
    }
}
