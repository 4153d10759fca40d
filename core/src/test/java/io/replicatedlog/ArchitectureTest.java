package io.replicatedlog;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which packages of the log may use each other, and that the simulation can run a node. */
class ArchitectureTest {

    private static final JavaClasses CLASSES = CodeRules.product();

    @Test
    void shouldUseOnlyPackagesBelow() throws IOException {
        CodeRules.checkPackages(CLASSES, "core/src/main/java", """
                fatal:
                runtime:
                settings:
                tracing:
                time: fatal
                protocol: fatal
                reading: fatal runtime time
                summaries: fatal reading runtime time
                streams: fatal reading runtime summaries time
                heartbeat: fatal protocol runtime time
                speed: heartbeat protocol
                storage: fatal protocol reading runtime settings time
                aging: fatal protocol storage time
                idempotency: aging fatal reading runtime streams time
                secondary: fatal protocol reading storage time
                primary: fatal heartbeat idempotency protocol reading runtime storage streams time tracing
                consumers: fatal primary reading runtime streams summaries time
                retention: aging fatal primary runtime settings
                erasure: aging fatal primary reading runtime settings storage streams summaries time
                election: fatal heartbeat primary protocol reading runtime secondary speed storage time
                .: aging election erasure heartbeat idempotency primary protocol reading retention runtime secondary settings storage streams summaries time tracing
                """);
    }

    /** The exceptions are the system's clock, and a wait of less than a millisecond. */
    @Test
    void shouldGiveANodeItsClockAndItsRandomness() {
        CodeRules.checkSimulated(CLASSES, Set.of("ReplicatedLogNode"), Set.of("time.Clock", "primary.BatchDelay"));
    }

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
