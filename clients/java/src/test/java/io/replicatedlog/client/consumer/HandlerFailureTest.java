package io.replicatedlog.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning and the text of a handler's exception. */
class HandlerFailureTest {
    private final ConsumerOptions options =
            new ConsumerOptions().outageOnJdbc().outageOn(IOException.class).attempts(1);

    @ParameterizedTest
    @CsvSource({
        "08006, '', true",
        "57P01, '', true",
        "53300, '', true",
        "53100, '', true",
        "55P03, '', true",
        "55006, '', true",
        "26000, '', true",
        "42P05, '', true",
        "53400, '', false",
        "54000, '', false",
        "25006, '', true",
        "40P01, '', true",
        "28P01, '', true",
        "55000, FATAL, true",
        ", acquisition timeout, true",
        "55000, ERROR, false",
        "23505, connection, false",
        "40002, '', false",
        "22001, '', false",
        "57014, timeout, false",
        ", cannot convert, false"
    })
    void shouldTellAnOutageByItsStateAndQuoteNoEntry(String state, String message, boolean isOutage) {
        Exception failure = new IllegalStateException(new SQLException(message + " Ada", state));

        assertThat(options.outageIn(failure).isPresent()).isEqualTo(isOutage);
        assertThat(options.outageIn(failure).orElse("")).doesNotContain("Ada");
        assertThat(new ConsumerOptions().outageIn(failure)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"53400, false", "55P03, false", "53100, true"})
    void shouldNotBlameTheServerForALockOrAStatementLimit(String state, boolean isOfServer) {
        assertThat(JdbcOutage.mayPass(new SQLException("", state))).isEqualTo(isOfServer);
    }

    @Test
    void shouldFindTheSuppressedFailureOfACommit() {
        Exception rollback = new Exception();
        rollback.addSuppressed(new Exception(new SQLException("", "08006")));

        assertThat(options.outageIn(rollback)).contains("the database is unavailable (SQL state 08006)");
    }

    @Test
    void shouldFindASubclassInACircleOfCauses() {
        Exception outer = new Exception();
        outer.initCause(new ConnectException("Ada").initCause(outer));

        assertThat(options.outageIn(outer)).contains("java.net.ConnectException");
    }

    @Test
    void shouldNameTheRootCauseFirstAndOnce() {
        assertThat(Causes.withRoot(new Exception(new IOException("full"))))
                .isEqualTo("java.io.IOException: full; wrapped in java.lang.Exception");
        assertThat(Causes.withRoot(new IOException("full"))).isEqualTo("java.io.IOException: full");
    }
}
