package io.replicatedlog.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseAddressTest {

    private static final Map<String, String> VARIABLES =
            Map.of("PGHOST", "db", "PGPORT", "6432", "PGUSER", "app", "PGPASSWORD", "of the variable");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                  | db:6432/app
            postgres://                         | db:6432/app
            postgresql:///shop                  | db:6432/shop
            postgresql://me@one:1,[::1]/my%20db | one:1,[::1]:6432/my db
            postgresql://?host=two&dbname=a+b   | two:6432/a+b
            """)
    void shouldFillTheUrlFromTheVariables(String url, String expected) {
        assertThat(new DatabaseAddress(url, VARIABLES)).hasToString(expected);
    }

    @Test
    void shouldPreferThePasswordOfTheUrlAndNeverIgnoreAnAuthority() {
        assertThat(new DatabaseAddress(
                                "postgresql://me:a%40b+c@db/shop?sslmode=require&sslrootcert=ca.pem\r\n", VARIABLES)
                        .properties())
                .containsEntry("password", "a@b+c")
                .containsEntry("sslmode", "verify-ca");
    }

    @ParameterizedTest
    @ValueSource(strings = {"disable", "allow", "prefer"})
    void shouldRejectOptionalTlsWithTheSystemCas(String mode) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DatabaseAddress("", Map.of("PGSSLROOTCERT", "system", "PGSSLMODE", mode)))
                .withMessageContaining("use verify-full");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql://me:a@secret@db/shop",
                "postgresql://me:a/secret@db/shop",
                "postgresql://me:1/secret@db",
                "postgresql://me:%secret@db",
                "postgresql://me:secret",
                "postgresql://db?password=a&secret",
                "jdbc:postgresql://db?secret=1",
                "postgresql://db?sslmode=secret",
                "postgresql://db/secret?sslmode=prefer&sslrootcert=system",
                "password=secret",
                "postgresql://db:65536/secret",
                "postgresql:///secret?host=/run/postgresql"
            })
    void shouldRefuseAnAddressWithoutRepeatingIt(String url) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DatabaseAddress(url, VARIABLES))
                .withMessageNotContaining("secret")
                .withNoCause();
    }
}
