package io.replicatedlog.postgres.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.cdi.ApplicationBeans;
import io.replicatedlog.postgres.Stubs;
import io.replicatedlog.postgres.messaging.Transactions;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import jakarta.transaction.UserTransaction;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The adapter of Liberty and Quarkus, on a scripted platform. {@code FrameworksContractIT} runs it on the real ones. */
class JtaTransactionsTest {

    private final List<String> calls = new ArrayList<>();
    private final List<Synchronization> callbacks = new ArrayList<>();
    private final Map<Object, Object> resources = new HashMap<>();

    private int status = Status.STATUS_NO_TRANSACTION;
    private long begun;
    private long borrowed;
    private boolean enlists = true;
    private boolean takesCallbacks = true;

    /** Whether PostgreSQL has aborted the transaction. */
    private boolean isAborted;

    private final UserTransaction user = Stubs.of(UserTransaction.class, this::answer);
    private final Transactions transactions = JtaTransactions.of(beans(), "", new RequestScope() {
        @Override
        public void run(Transactions.Work work) throws Exception {
            calls.add("request");
            work.run();
        }
    });

    @Test
    void shouldCommitWorkThatReturns() throws Exception {
        transactions.run(this::write);

        assertThat(calls).containsExactly("request", "begin", "write", "commit");
    }

    @Test
    void shouldRollBackAfterAnyFailure() {
        for (Throwable failure : List.of(new IOException(), new IllegalStateException(), new StackOverflowError())) {
            calls.clear();

            assertThatThrownBy(() -> transactions.run(() -> {
                        if (failure instanceof Error error) {
                            throw error;
                        }
                        throw (Exception) failure;
                    }))
                    .isSameAs(failure);

            assertThat(calls).containsExactly("request", "begin", "rollback");
        }
    }

    @Test
    void shouldRejectWorkThatReplacesItsTransaction() {
        assertThatIllegalStateException()
                .isThrownBy(() -> transactions.run(() -> {
                    user.rollback();
                    user.begin();
                }))
                .withMessageContaining("must not end its transaction");

        assertThat(calls).endsWith("begin", "rollback");
    }

    @ParameterizedTest
    @ValueSource(
            ints = {
                Status.STATUS_NO_TRANSACTION,
                Status.STATUS_MARKED_ROLLBACK,
                Status.STATUS_COMMITTING,
                Status.STATUS_COMMITTED,
                Status.STATUS_ROLLEDBACK
            })
    void shouldJoinOnlyAnActiveTransaction(int other) {
        status = other;

        assertThatIllegalStateException().isThrownBy(this::write).withMessageContaining("BEFORE_COMPLETION");
        assertThat(calls).isEmpty();
    }

    @Test
    void shouldRejectEachWriteToAPoolThatDoesNotEnlist() throws Exception {
        enlists = false;
        user.begin();

        assertThatIllegalStateException().isThrownBy(this::write).withMessageContaining("does not take part");
        assertThatIllegalStateException().isThrownBy(this::write).withMessageContaining("does not take part");
        assertThat(calls).doesNotContain("write");
    }

    @Test
    void shouldFailTheCommitOfACallerWhoCatchesAFailedStatement() {
        assertThatThrownBy(() -> transactions.run(() -> assertThatThrownBy(() -> transactions.join(connection -> {
                            throw new SQLException();
                        }))
                        .isInstanceOf(SQLException.class)))
                .isInstanceOf(RollbackException.class);
    }

    @Test
    void shouldCheckEachTransactionOnceAndAtItsCommit() throws Exception {
        transactions.run(transactions::checkBeforeCommit);

        assertThatThrownBy(() -> transactions.run(() -> {
                    transactions.checkBeforeCommit();
                    transactions.checkBeforeCommit();
                    isAborted = true;
                }))
                .hasMessageContaining("cannot commit its events");
        assertThat(callbacks).hasSize(1);
        assertThat(calls).containsOnlyOnce("commit");
    }

    @Test
    void shouldCheckAtOnceIfTheCommitHasBegun() throws Exception {
        user.begin();
        takesCallbacks = false;
        isAborted = true;

        assertThatIllegalStateException()
                .isThrownBy(transactions::checkBeforeCommit)
                .withMessageContaining("cannot commit its events");
    }

    @ParameterizedTest
    @CsvSource({"likeItsClass, true", "suspending, true", "joining, false", "mandatory, false"})
    void shouldRecogniseAHandlerThatLeavesTheTransaction(String method, boolean leaves) throws Exception {
        assertThat(transactions.isLeftBy(Handlers.class.getDeclaredMethod(method)))
                .isEqualTo(leaves);
    }

    @Transactional(TxType.REQUIRES_NEW)
    interface Handlers {
        void likeItsClass();

        @Transactional(TxType.NOT_SUPPORTED)
        void suspending();

        @Transactional
        void joining();

        @Transactional(TxType.MANDATORY)
        void mandatory();
    }

    private void write() throws SQLException {
        transactions.join(connection -> calls.add("write"));
    }

    private ApplicationBeans beans() {
        Map<Class<?>, Object> beans = Map.of(
                UserTransaction.class,
                user,
                TransactionSynchronizationRegistry.class,
                Stubs.of(TransactionSynchronizationRegistry.class, this::answer),
                DataSource.class,
                Stubs.of(DataSource.class, (method, arguments) -> borrow()));
        return new ApplicationBeans(Stubs.of(BeanManager.class, (method, arguments) -> switch (method) {
            case "getBeans" -> Set.of();
            case "resolve" -> Stubs.of(Bean.class, (any, none) -> null);
            case "getReference" -> beans.get(arguments[1]);
            default -> null;
        }));
    }

    private Connection borrow() {
        borrowed++;
        long transactionId = enlists ? begun : borrowed;
        ResultSet row = Stubs.of(
                ResultSet.class, (method, arguments) -> "getLong".equals(method) ? transactionId : (Object) true);
        Statement statement = Stubs.of(Statement.class, (method, arguments) -> {
            if (isAborted && method.startsWith("execute")) {
                throw new SQLException("current transaction is aborted");
            }
            return "executeQuery".equals(method) ? row : true;
        });
        return Stubs.of(Connection.class, (method, arguments) -> statement);
    }

    /** Serves the user's transaction and the registry. */
    private Object answer(String method, Object... arguments) throws RollbackException {
        switch (method) {
            case "getStatus", "getTransactionStatus" -> {
                return status;
            }
            case "getTransactionKey" -> {
                return status == Status.STATUS_NO_TRANSACTION ? null : begun;
            }
            case "getResource" -> {
                return resources.get(arguments[0]);
            }
            case "putResource" -> resources.put(arguments[0], arguments[1]);
            case "setRollbackOnly" -> status = Status.STATUS_MARKED_ROLLBACK;
            case "registerInterposedSynchronization" -> register((Synchronization) arguments[0]);
            case "begin" -> begin();
            case "commit" -> commit();
            case "rollback" -> end("rollback");
            default -> throw new UnsupportedOperationException(method);
        }
        return null;
    }

    private void register(Synchronization callback) {
        if (!takesCallbacks) {
            throw new IllegalStateException("The commit has begun");
        }
        callbacks.add(callback);
    }

    private void begin() {
        calls.add("begin");
        begun++;
        status = Status.STATUS_ACTIVE;
        callbacks.clear();
        resources.clear();
    }

    private void commit() throws RollbackException {
        if (status != Status.STATUS_ACTIVE) {
            end("rollback");
            throw new RollbackException();
        }
        callbacks.forEach(Synchronization::beforeCompletion);
        end("commit");
    }

    private void end(String how) {
        calls.add(how);
        status = Status.STATUS_NO_TRANSACTION;
    }
}
