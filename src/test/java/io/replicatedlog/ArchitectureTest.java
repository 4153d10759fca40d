package io.replicatedlog;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.replicatedlog.threads.NodeThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which packages of the server may use each other. */
class ArchitectureTest {

    private static final JavaClasses CLASSES = CodeRules.product();

    @Test
    void shouldUseOnlyPackagesBelow() throws IOException {
        CodeRules.checkPackages(CLASSES, "src/main/java", """
                configuration:
                process:
                rocks:
                rules:
                threads:
                dns: threads
                http: threads
                tls: configuration
                peers: tls
                channel: peers threads
                access: configuration rules
                health: rules
                metrics: access channel http rules threads tls
                wiring: channel configuration metrics peers process rocks rules threads tls
                api: access channel configuration dns http metrics peers process rules threads tls wiring
                lifecycle: access api configuration dns http process threads tls wiring
                testing: access api http peers threads
                """);
    }

    @Test
    void shouldSplitNoPackageOverTwoJars() throws IOException {
        List<String> packages = new ArrayList<>(CodeRules.packagesIn("src/main/java"));
        for (String module : List.of(
                "common",
                "store",
                "core",
                "clients/java",
                "clients/postgres",
                "clients/cli",
                "clients/connector",
                "clients/junit",
                "clients/spring")) {
            packages.addAll(CodeRules.packagesIn(module + "/src/main/java"));
        }

        assertThat(packages).doesNotHaveDuplicates();
    }

    /** With the platform's proxy in such a field, a HEAD request fails after some GET requests. A parameter has no proxy. */
    @Test
    void shouldTakeARequestAsAParameter() {
        noFields()
                .that()
                .areAnnotatedWith("jakarta.ws.rs.core.Context")
                .should()
                .haveRawType("jakarta.servlet.http.HttpServletRequest")
                .check(CLASSES);
    }

    /** All virtual threads come from {@link NodeThreads}. The core calls other nodes and waits for the disk on platform threads. */
    @Test
    void shouldGiveTheCoreNoVirtualThreadsForItsOwnWork() {
        CodeRules.checkNoVirtualThreads(CLASSES.that(resideOutsideOfPackage("io.replicatedlog.client..")));
        noClasses()
                .that()
                .resideInAnyPackage("..wiring..", "..channel..", "..peers..")
                .should()
                .callMethod(NodeThreads.class, "bodies")
                .orShould()
                .callMethod(NodeThreads.class, "commands")
                .check(CLASSES);
    }

    @Test
    void shouldFollowTheRulesForEveryClass() {
        CodeRules.checkEveryClass(CLASSES);
    }
}
