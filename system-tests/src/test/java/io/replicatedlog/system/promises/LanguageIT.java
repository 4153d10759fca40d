package io.replicatedlog.system.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.LogClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node finds its log after the language of the machine has changed, also to one with other digits. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Alone
class LanguageIT {

    /** Larger than a segment: each message starts a new file, whose name has digits. */
    private static final String LARGE = "x".repeat(5_000);

    @TempDir
    private Path data;

    @Test
    void shouldFindItsLogInEveryLanguage() {
        String arabic = LibertyNode.QUICK_COMPILER + " -Duser.language.format=ar -Duser.country.format=EG";
        try (LibertyNode first = node("arabic", arabic);
                LibertyNode second = node("english", LibertyNode.QUICK_COMPILER);
                LibertyNode third = node("arabic-again", arabic)) {
            second.advertise(first.url());
            third.advertise(first.url());

            assertAppends(first, 0);
            assertAppends(second, 2);
            assertAppends(third, 4);
        }
    }

    private LibertyNode node(String name, String jvmArguments) {
        return LibertyCluster.node(
                "language",
                name,
                Map.of(
                        "JVM_ARGS",
                        jvmArguments,
                        "REPLICATEDLOG_DATA_DIRECTORY",
                        data.toString(),
                        "REPLICATEDLOG_SEGMENT_BYTES",
                        "4096"));
    }

    /** Checks that the node holds all messages of the previous nodes, and appends two more. */
    private static void assertAppends(LibertyNode node, int before) {
        LogClient client = node.launch().awaitReady().client();

        assertThat(client.messages()).hasSize(before);
        assertThat(client.append(LARGE, 1).offset()).isEqualTo(before);
        assertThat(client.append(LARGE, 1).offset()).isEqualTo(before + 1);
        node.stop();
    }
}
