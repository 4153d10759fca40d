package io.replicatedlog.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.replicatedlog.CodeRules;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The client hides its internals, and a simulation can run its appends and subscriptions. */
class ArchitectureTest {

    private static final String ROOT = "io.replicatedlog.";
    private static final JavaClasses CLASSES = CodeRules.product();

    @Test
    void shouldDescribeEachPackage() throws IOException {
        CodeRules.checkPackages(CLASSES, "clients/java/src/main/java", """
                client:
                """);
    }

    @Test
    void shouldUseNoExportedClassInItsInternals() {
        classes()
                .that()
                .resideInAPackage(ROOT + "client.internal..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(ROOT + "client.internal..", "java..", "jakarta.json..")
                .check(CLASSES);
    }

    @Test
    void shouldGiveAppendsAndSubscriptionsTheirClockAndTheirRandomness() {
        CodeRules.checkSimulated(CLASSES, Set.of("client.Appender", "client.Following"), Set.of());
    }

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
