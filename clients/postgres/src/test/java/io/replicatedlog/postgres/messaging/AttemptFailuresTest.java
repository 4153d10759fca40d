package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.postgres.messaging.AttemptFailures.Attempt;
import java.io.IOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which failures use an attempt. None of these needs the database. */
class AttemptFailuresTest {

    private final AttemptFailures failures = new AttemptFailures(new InboxTable(
            null, new Schema("inbox", "inbox"), "billing", EventIdentity.DEFAULT, new ConsumerOptions(), false));
    private final Exception conflict = new IllegalStateException(new StaleObjectStateException());

    @SuppressWarnings("serial")
    static class StaleStateException extends RuntimeException {}

    @SuppressWarnings("serial")
    static class StaleObjectStateException extends StaleStateException {}

    @Test
    void shouldExcuseOnlyAVersionConflictBesideAnotherHandler() {
        Attempt first = failures.begin();
        Attempt second = failures.begin();
        second.end();
        Exception other = new IOException();

        assertThat(first.inHandler(conflict)).isInstanceOf(HandlerUnavailableException.class);
        assertThat(second.inHandler(conflict)).isInstanceOf(HandlerUnavailableException.class);
        assertThat(first.inHandler(other)).isSameAs(other);
    }

    @Test
    void shouldCountAVersionConflictOfAHandlerThatRanAlone() {
        failures.begin().end();

        assertThat(failures.begin().inHandler(conflict)).isSameAs(conflict);
    }

    @Test
    void shouldNeverBlameAnEventBeforeItsHandler() {
        assertThat(failures.begin().beforeHandler(new IllegalStateException("no transaction manager")))
                .hasMessageContaining("cannot begin a transaction");
    }

    @ParameterizedTest
    @CsvSource({"25P03, idle_in_transaction_session_timeout", "25P04, than transaction_timeout"})
    void shouldCountATimeoutEvenIfOnlyTheCommitReportsIt(String state, String setting) {
        Exception commit = new Exception("rolled back");
        commit.addSuppressed(new Exception(new SQLException("terminated", state)));

        assertThat(failures.begin().inHandler(commit))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining(setting)
                .hasNoCause();
    }
}
