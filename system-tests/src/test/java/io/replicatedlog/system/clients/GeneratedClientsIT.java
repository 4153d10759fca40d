package io.replicatedlog.system.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.OutsidePrograms;
import io.replicatedlog.system.fixture.Program;
import io.replicatedlog.system.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Generates clients from the description that a secondary serves, and calls that secondary with them. */
@ExtendWith(SharedCluster.class)
@OutsidePrograms
class GeneratedClientsIT {

    private static final String EXPECTED = "stored,412 number,stored\n0 2\nlast 1\nend 0\n{\"two\":2}\n";

    @TempDir
    private Path folder;

    private String url;

    @BeforeEach
    void download(LibertyCluster cluster) throws IOException {
        url = cluster.secondary(1).url();
        Files.writeString(
                folder.resolve("openapi.yaml"),
                cluster.secondary(1).client().get("/openapi").body());
    }

    @Test
    void shouldCompileAndRunInTypeScript() {
        assumeTrue(Files.isDirectory(Path.of("clients/node/node_modules")), "needs .ci/clients build");

        assertThat(run("""
                ln -s "$ROOT/clients/node/node_modules" . && cp "$CALLS.mts" .
                npx openapi-typescript openapi.yaml -o api.d.ts >/dev/null
                npx tsc --strict --skipLibCheck --module nodenext --target es2022 --types node calls.mts
                node calls.mjs "$URL"
                """)).isEqualTo(EXPECTED);
    }

    @Test
    void shouldRunInPython() {
        assumeTrue(Command.succeeds("python-with-pydantic", "-V"), "needs the Python of .ci/install --full");

        assertThat(run("""
                mvn -q -B %s -Dartifact=org.openapitools:openapi-generator-cli:7.27.0 -DoutputDirectory=. >/dev/null 2>&1
                java -jar openapi-generator-cli-*.jar generate -i openapi.yaml -g python -o . >/dev/null
                PYTHONPATH=. python-with-pydantic -B "$CALLS.py" "$URL"
                """.formatted(Program.dependencyPlugin("copy")))).isEqualTo(EXPECTED);
    }

    private String run(String script) {
        Path root = Path.of("").toAbsolutePath();
        return new Program("bash", "-ec", script)
                .in(folder)
                .with("ROOT", root.toString())
                .with("CALLS", root + "/system-tests/src/test/resources/generated/calls")
                .with("URL", url)
                .output();
    }
}
