package io.replicatedlog.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerCachesTest {

    @TempDir
    private Path output;

    private Path cached;

    @BeforeEach
    void runAndStop() throws IOException {
        ServerCaches first = new ServerCaches(output, "1", Map.of());
        first.prepare();
        cached = Files.createFile(Files.createDirectories(output.resolve("replicated-log/workarea/platform"))
                .resolve("feature.cache"));
        first.keep();
    }

    @ParameterizedTest
    @CsvSource({
        "1, HTTP_PORT, 9090, true",
        "1, CLIENT_AUTHENTICATION, jwt, true",
        "2, HTTP_PORT, 8080, false",
        "1, TLS, on, false",
        "1, TELEMETRY, on, false",
        "1, CORS_ALLOWED_ORIGINS, https://a.example, false"
    })
    void shouldKeepTheCachesOnlyForTheSameProgramAndFeatures(String version, String name, String value, boolean kept)
            throws IOException {
        new ServerCaches(output, version, Map.of(name, value)).prepare();

        assertThat(Files.exists(cached)).isEqualTo(kept);
    }

    @Test
    void shouldDeleteTheCachesAfterAKill() throws IOException {
        new ServerCaches(output, "1", Map.of()).prepare();

        new ServerCaches(output, "1", Map.of()).prepare();

        assertThat(cached).doesNotExist();
    }
}
