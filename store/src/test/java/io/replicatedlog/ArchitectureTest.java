package io.replicatedlog;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Which packages of the store may use each other. */
class ArchitectureTest {

    private static final String ROOT = "io.replicatedlog.";
    private static final JavaClasses CLASSES = CodeRules.product();

    @Test
    void shouldUseOnlyPackagesBelow() throws IOException {
        CodeRules.checkPackages(CLASSES, "store/src/main/java", """
                log:
                age:
                calls:
                search: log
                identity: log
                rulebook: log
                backup: age calls identity log rulebook
                """);
    }

    @Test
    void shouldKeepRecordsApartFromFiles() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + "log")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ROOT + "log.disk", ROOT + "log.segments")
                .check(CLASSES);
    }

    @Test
    void shouldKeepTheDiskApartFromSegments() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + "log.disk")
                .should()
                .dependOnClassesThat()
                .resideInAPackage(ROOT + "log.segments")
                .check(CLASSES);
    }

    @Test
    void shouldWriteTheLogInPlainJava() {
        classes()
                .that()
                .resideInAPackage(ROOT + "log..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(ROOT + "log..", ROOT + "syntax", "java..")
                .check(CLASSES);
    }

    @Test
    void shouldStartNoVirtualThreads() {
        CodeRules.checkNoVirtualThreads(CLASSES);
    }

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
