package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.system.fixture.Alone;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.ReleaseRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Quarkus indexes the beans of the inbox in every application, even in one without transactions, a data source or OpenTelemetry. */
@Alone
@OutsidePrograms
@Timeout(600)
class QuarkusWithoutDatabaseIT {

    @Test
    void shouldInjectTypedEvents(@TempDir Path folder) throws IOException {
        Path project = Program.copy("notes", folder);
        String pom = Files.readString(Path.of("examples/services/billing/pom.xml"))
                .replaceAll(
                        "<dependency>\\s*.*\\s*<artifactId>quarkus-(opentelemetry|hibernate|jdbc|smallrye).*\\s*</dependency>",
                        "");
        assertThat(pom).doesNotContainPattern("<artifactId>.*(opentelemetry|hibernate|jdbc)");
        Files.writeString(project.resolve("pom.xml"), pom);

        assertThat(new ReleaseRepository(folder, Path.of("docs/develop/java-client.md"))
                        .maven("test")
                        .in(project)
                        .output())
                .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    }
}
