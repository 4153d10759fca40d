package io.replicatedlog.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.runtime.LogLines;
import io.replicatedlog.settings.ConfigurationException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertificateWatchTest {

    private static final Instant END = Instant.parse("2030-02-01T00:00:00Z");

    private Instant now;
    private List<String> hosts = List.of("localhost", "N1.log.example");
    private Supplier<Instant> stored = () -> END;
    private final CertificateWatch watch = new CertificateWatch(
            () -> new TlsStores.Ends(stored.get(), stored.get(), hosts),
            Optional.of(URI.create("https://n1.log.example:8443")),
            () -> now);

    @Test
    void shouldWarnDailyFromTwoWeeksBeforeTheEndUntilTheRenewal() {
        try (LogLines lines = new LogLines(CertificateWatch.class)) {
            checkHoursBeforeTheEnd(15 * 24);
            assertThat(lines.all()).isEmpty();

            checkHoursBeforeTheEnd(13 * 24);
            checkHoursBeforeTheEnd(13 * 24 - 23);
            assertThat(lines.all()).singleElement().asString().contains("expires at " + END);

            checkHoursBeforeTheEnd(1);
            checkHoursBeforeTheEnd(-1);
            assertThat(lines.all()).hasSize(3).last().asString().contains("expired at " + END);
            assertThat(watch.remainingSeconds()).isEqualTo(-3_600);

            stored = () -> END.plus(Duration.ofDays(92));
            checkHoursBeforeTheEnd(-48);
            assertThat(lines.all()).hasSize(3);
            assertThat(watch.remainingSeconds()).isEqualTo(90 * 86_400);
        }
    }

    @Test
    void shouldKeepTheLastEndWhileTheStoreCannotBeRead() {
        try (LogLines lines = new LogLines(CertificateWatch.class)) {
            checkHoursBeforeTheEnd(1_000);
            stored = () -> {
                throw new ConfigurationException("TLS_KEY_STORE", "/keys", "a file");
            };

            checkHoursBeforeTheEnd(999);

            assertThat(watch.remainingSeconds()).isEqualTo(999 * 3_600);
            assertThat(lines.all()).singleElement().asString().contains("Cannot read the key store", "/keys");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLogLittleInAnHourWithAnUnreadableOrExpiredCertificate(boolean isUnreadable) {
        if (isUnreadable) {
            stored = () -> {
                throw new ConfigurationException("TLS_KEY_STORE", "a key store");
            };
        }
        try (LogLines lines = new LogLines(CertificateWatch.class)) {
            for (long ms = 1; ms <= 3_600_000; ms += CertificateWatch.PERIOD_MS) {
                now = END.plusMillis(ms);
                watch.check();
            }

            assertThat(lines.all()).hasSizeBetween(1, 99);
        }
    }

    @Test
    void shouldWarnOfARenewalWithoutTheHostOfTheNode() {
        try (LogLines lines = new LogLines(CertificateWatch.class)) {
            hosts = List.of("*.log.example");
            checkHoursBeforeTheEnd(1_000);
            hosts = List.of("n2.log.example", "*.example");
            checkHoursBeforeTheEnd(999);

            assertThat(lines.all())
                    .singleElement()
                    .asString()
                    .contains("[n2.log.example, *.example], not for n1.log.example");
        }
    }

    private void checkHoursBeforeTheEnd(int hours) {
        now = END.minus(Duration.ofHours(hours));
        watch.check();
    }

    /** An expired authority must not stop elections: the nodes still accept each other. */
    @Test
    void shouldCountAsExpiredOnlyAfterItsOwnCertificate() {
        now = Instant.EPOCH;
        TlsStores.Ends ends = new TlsStores.Ends(now.plusSeconds(1), now.minusSeconds(1), hosts);
        CertificateWatch chain = new CertificateWatch(() -> ends, Optional.empty(), () -> now);
        chain.check();
        assertThat(chain.remainingSeconds()).isNegative();
        assertThat(chain.hasExpired()).isFalse();

        now = now.plusSeconds(2);

        assertThat(chain.hasExpired()).isTrue();
    }
}
