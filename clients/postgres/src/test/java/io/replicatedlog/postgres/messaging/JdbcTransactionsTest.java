package io.replicatedlog.postgres.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.postgres.Stubs;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/** The calls that reach a pool's connection. A pool may commit an open transaction when it gets the connection back. */
class JdbcTransactionsTest {

    private static final List<String> ROLLED_BACK =
            List.of("setAutoCommit false", "rollback", "setAutoCommit true", "close");

    private final List<String> calls = new ArrayList<>();
    private final JdbcTransactions transactions = new JdbcTransactions(
            Stubs.of(DataSource.class, (method, arguments) -> Stubs.of(Connection.class, this::answer)));

    @Test
    void shouldCommitAndReturnTheConnectionAsItCame() throws Exception {
        transactions.run(() -> {
            transactions.connection().rollback(Stubs.of(Savepoint.class, (method, arguments) -> null));
            transactions.connection().close();
        });

        assertThat(calls)
                .containsExactly("setAutoCommit false", "rollback Savepoint", "commit", "setAutoCommit true", "close");
        assertThatIllegalStateException().isThrownBy(transactions::connection);
    }

    @Test
    void shouldRollBackAfterACheckedException() {
        assertRollsBack(IOException.class, () -> {
            throw new IOException();
        });
    }

    @Test
    void shouldRollBackAfterAnError() {
        assertRollsBack(StackOverflowError.class, () -> {
            throw new StackOverflowError();
        });
    }

    @Test
    void shouldRejectACommitByTheWork() {
        assertRollsBack(
                IllegalStateException.class, () -> transactions.connection().commit());
    }

    @Test
    void shouldRejectARollbackByTheWork() {
        assertRollsBack(
                IllegalStateException.class, () -> transactions.connection().rollback());
    }

    @Test
    void shouldRejectAutoCommit() {
        assertRollsBack(
                IllegalStateException.class, () -> transactions.connection().setAutoCommit(true));
    }

    @Test
    void shouldRejectANestedTransaction() {
        assertRollsBack(IllegalStateException.class, () -> transactions.run(() -> {}));
    }

    private void assertRollsBack(Class<? extends Throwable> failure, Transactions.Work work) {
        assertThatThrownBy(() -> transactions.run(work)).isInstanceOf(failure);
        assertThat(calls).isEqualTo(ROLLED_BACK);
        assertThatIllegalStateException().isThrownBy(transactions::connection);
    }

    private Object answer(String method, Object... arguments) {
        return switch (method) {
            case "getAutoCommit" -> true;
            case "createStatement" -> Stubs.of(Statement.class, (any, sql) -> true);
            default -> calls.add(arguments == null ? method : method + " " + arguments[0]);
        };
    }
}
