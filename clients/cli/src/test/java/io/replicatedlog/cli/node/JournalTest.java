package io.replicatedlog.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class JournalTest {

    @Test
    void shouldKeepTheLinesOfTheNodeAndAllWarningsWithTheirPriorities() {
        Journal journal = new Journal();
        String output = """
                Launching replicated-log (Open Liberty 26.0.0.5) on OpenJDK
                [2026-12-24T18:00:01.000+0000] 0000002a io.replicatedlog.lifecycle.NodeStartup   I Node starts
                [2026-12-24T18:00:01.000+0000] 0000002a io.replicatedlog.tls.CertificateWatch    W <0> expires
                [2026-12-24T18:00:02.000+0000] 0000002b com.ibm.ws.tcpchannel   E CWWKO0221E: failed
                \tat a.B.c(B.java:1)
                [2026-12-24T18:00:03.000+0000] 0000002c SystemOut     O Leadership transferred to another node
                """;

        assertThat(output.lines().flatMap(line -> journal.rewrite(line).stream()))
                .containsExactly(
                        "<6>Launching replicated-log (Open Liberty 26.0.0.5) on OpenJDK",
                        "<6>Node starts",
                        "<4><0> expires",
                        "<3>CWWKO0221E: failed",
                        "<3>\tat a.B.c(B.java:1)",
                        "<6>Leadership transferred to another node");
    }

    @Test
    void shouldNotTakeAnInheritedVariableForTheJournal() {
        assertThat(Journal.isOutput(Map.of("JOURNAL_STREAM", "8:1"))).isFalse();
    }
}
