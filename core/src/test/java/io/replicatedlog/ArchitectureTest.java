package io.replicatedlog;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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
                policy: aging fatal heartbeat primary runtime storage
                retention: aging fatal policy primary protocol reading runtime streams summaries
                erasure: aging fatal policy primary reading runtime storage streams summaries time
                election: fatal heartbeat primary protocol reading runtime secondary speed storage time
                sites: aging election fatal heartbeat policy primary protocol reading runtime secondary storage streams time
                .: aging election erasure heartbeat idempotency policy primary protocol reading retention runtime secondary settings sites storage streams summaries time tracing
                """);
    }

    /** The exceptions are the system's clock, and a wait of less than a millisecond. */
    @Test
    void shouldGiveANodeItsClockAndItsRandomness() {
        CodeRules.checkSimulated(CLASSES, Set.of("ReplicatedLogNode"), Set.of("time.Clock", "primary.BatchDelay"));
    }

    @Test
    void shouldStartNoVirtualThreads() {
        CodeRules.checkNoVirtualThreads(CLASSES);
    }

    /** They reach the rest of the node only through events, snapshots and effects, so every other type that they name is a value. */
    @Test
    void shouldKeepLocksPeersAndDisksOutOfTheRulesOfLeadership() throws IOException {
        List<JavaClass> rules =
                CodeRules.partsIn(CLASSES, "election.LeadershipRules", Set.of("election", "heartbeat", "speed"));
        assertThat(rules)
                .extracting(JavaClass::getSimpleName)
                .contains("ElectionRules", "Tenure", "VoteTally", "Standstill");

        for (JavaClass rule : rules) {
            String outermost = rule.getName().replaceAll("[$].*", "");
            if (rule.isEnum() || rule.isAnonymousClass()) {
                continue;
            }
            assertThat(Files.readString(
                            ProjectRoot.resolve("core/src/main/java/" + outermost.replace('.', '/') + ".java")))
                    .as(outermost)
                    .doesNotContain("synchronized", "volatile");
            assertThat(rule.getDirectDependenciesFromSelf())
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filteredOn(used -> !rules.contains(used) && !isValue(used))
                    .as("what %s uses", rule.getName())
                    .isEmpty();
            assertThat(rule.getMethodCallsFromSelf())
                    .as("the replies that %s gives or awaits by itself", rule.getName())
                    .noneMatch(call -> call.getTargetOwner().isEquivalentTo(CompletableFuture.class));
        }
    }

    private static boolean isValue(JavaClass type) {
        if (type.getName().startsWith("io.replicatedlog.")) {
            return type.isEnum()
                    || type.isRecord()
                    || type.isAssignableTo(Exception.class)
                    || Set.of("Failure", "RetrySeries").contains(type.getSimpleName());
        }
        return type.isPrimitive()
                || !type.isAssignableTo(Thread.class)
                        && type.getPackageName().matches("java\\.(lang|util|util\\.(function|stream|random))")
                || Set.of("URI", "Level", "TimeUnit", "CompletableFuture").contains(type.getSimpleName());
    }

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
