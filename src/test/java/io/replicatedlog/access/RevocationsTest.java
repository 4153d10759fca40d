package io.replicatedlog.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.time.ManualTime;
import java.io.IOException;
import java.nio.charset.Charset;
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
    @CsvSource({"UTF-16, J\u00fcrgen", "UTF-16LE, orders", "UTF-16BE, orders", "ISO-8859-1, J\u00fcrgen"})
    void shouldRefuseAnotherEncoding(String encoding, String name) throws IOException {
        Files.write(file, (name + "\n").getBytes(Charset.forName(encoding)));

        assertThatThrownBy(() -> Revocations.read(file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("save it as UTF-8");
    }

    @Test
    void shouldReadNamesAndIdsAsEditorsWriteThem() throws IOException {
        Files.writeString(file, "\uFEFForders\u00A0 \r\n\r\n# since May\r\n id-17 # leaked\rJu\u0308rgen\nteam #1");

        Revocations revoked = Revocations.read(file);

        assertThat(List.of(
                        caller("orders", ""), caller("a", "id-17"), caller("J\u00fcrgen", ""), caller("team #1", "")))
                .allMatch(revoked::has);
        assertThat(List.of(caller("order", ""), caller("billing", "id-1"))).noneMatch(revoked::has);
    }

    @Test
    void shouldGiveTheLogNeitherAHalfWrittenLineNorThePartsOfAToken() throws IOException {
        Files.writeString(file, "# since May\norders # Ada has left\n");
        Revocations revoked = Revocations.follow(file, time);

        Files.writeString(file, "orders\nsto");
        time.advance(2_000);
        assertThat(revoked.rules()).hasToString("[revoke orders]");

        Files.writeString(file, "orders\nstock\n");
        time.advance(4_000);
        assertThat(revoked.rules()).hasToString("[revoke orders, revoke stock]");

        Files.writeString(file, "eyJhbGciOiJSUzI1NiJ9\nsignature\n");
        time.advance(4_000);
        assertThat(revoked.rules()).hasToString("[revoke orders, revoke stock]");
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

            assertThat(revoked.has(caller("orders", ""))).isTrue();
            assertThat(lines.at(Level.WARNING)).singleElement().asString().contains("no such file");
        }
    }

    @Test
    void shouldAdmitATokenAgainOnceItsLineStaysRemoved() throws IOException {
        Files.writeString(file, "orders\n");
        Revocations revoked = Revocations.follow(file, time);

        Files.writeString(file, "\n");
        time.advance(4_000);

        assertThat(revoked.has(caller("orders", ""))).isFalse();
    }

    /** A list that was cut off would admit the tokens at its end. */
    @Test
    void shouldRejectAListAboveTheSizeLimit() throws IOException {
        Files.writeString(file, "x".repeat(8 << 20) + "\norders");

        assertThatThrownBy(() -> Revocations.read(file)).hasMessageContaining("larger than");
    }

    private static Caller caller(String name, String id) {
        return new Caller(name, Set.of(), "groups", Rights.ALL, id, 0);
    }
}
