package io.replicatedlog.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.runtime.ConfigurationException;
import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.runtime.ManualTime;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevocationsTest {

    private final ManualTime time = new ManualTime();

    @TempDir
    private Path directory;

    private Path file;

    @BeforeEach
    void name() {
        file = directory.resolve("revoked");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,''", "UTF-8,\uFEFF", "UTF-16LE,\uFEFF", "UTF-16BE,\uFEFF"})
    void shouldReadNamesAndIdsAsEditorsWriteThem(String encoding, String mark) throws IOException {
        String text = "orders \r\n\r\n# since May\r\n id-17 # leaked\rJu\u0308rgen\nteam #1";
        Files.write(file, ((mark.isEmpty() ? "" : "\uFEFF") + text).getBytes(Charset.forName(encoding)));

        Revocations revoked = Revocations.read(file);

        assertThat(List.of(
                        caller("orders", ""), caller("a", "id-17"), caller("J\u00fcrgen", ""), caller("team #1", "")))
                .allMatch(revoked::has);
        assertThat(List.of(caller("order", ""), caller("billing", "id-1"))).noneMatch(revoked::has);
    }

    @Test
    void shouldFollowTheFileAndNotAdmitATokenWhileTheFileIsRewritten() throws IOException {
        Files.writeString(file, "orders\n");
        Revocations revoked = Revocations.follow(file, time);

        Files.writeString(file, "");
        time.advance(2_000);
        assertThat(revoked.has(caller("orders", ""))).isTrue();

        Files.writeString(file, "billing\n");
        time.advance(2_000);
        assertThat(revoked.has(caller("billing", ""))).isTrue();
        assertThat(revoked.has(caller("orders", ""))).isFalse();
    }

    @Test
    void shouldKeepTheLastListAndWarnOnceIfTheFileCannotBeRead() throws IOException {
        Files.writeString(file, "orders\n");
        Revocations revoked = Revocations.follow(file, time);
        try (LogLines lines = new LogLines(Revocations.class)) {
            Files.delete(file);
            time.advance(60_000);
            Files.write(file, "J\u00fcrgen".getBytes(StandardCharsets.ISO_8859_1));
            time.advance(60_000);

            assertThat(revoked.has(caller("orders", ""))).isTrue();
            assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("no such file");
        }
        assertThatThrownBy(() -> Revocations.read(file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("not valid UTF-8");
    }

    private static Caller caller(String name, String id) {
        return new Caller(name, Set.of(), Rights.ALL, id, 0);
    }
}
