package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.postgres.messaging.Transactions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

class SpringTransactionsTest {
    private final DataSource pool =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final TransactionTemplate own = new TransactionTemplate(new DataSourceTransactionManager(pool));
    private final TransactionTemplate other =
            new TransactionTemplate(new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final Transactions transactions = new SpringTransactions(beans, new TransactionAwareDataSourceProxy(pool));

    @BeforeEach
    void create() {
        beans.registerSingleton("other", other.getTransactionManager());
        beans.registerSingleton("own", own.getTransactionManager());
        sql.execute("CREATE TABLE bills (id int PRIMARY KEY)");
    }

    @AfterEach
    void drop() throws SQLException {
        try (Connection connection = pool.getConnection()) {
            connection.createStatement().execute("SHUTDOWN");
        }
    }

    @Test
    void shouldCommitOnlyWorkThatReturns() throws Exception {
        IOException failure = new IOException();
        assertThatThrownBy(() -> transactions.run(() -> {
                    insert();
                    sql.update("INSERT INTO bills VALUES (2)");
                    throw failure;
                }))
                .isSameAs(failure);
        assertThat(bills()).isEmpty();

        transactions.run(this::insert);
        assertThat(bills()).containsExactly(1);
    }

    @Test
    void shouldRollBackAfterAnError() {
        assertThatThrownBy(() -> transactions.run(() -> {
                    insert();
                    throw new StackOverflowError();
                }))
                .isInstanceOf(StackOverflowError.class);

        assertCannotJoin();
    }

    @Test
    void shouldCommitEvenIfTheThreadHasAnotherTransaction() {
        own.executeWithoutResult(outer -> {
            assertThatCode(() -> transactions.run(this::insert)).doesNotThrowAnyException();
            outer.setRollbackOnly();
        });

        assertThat(bills()).containsExactly(1);
    }

    @Test
    void shouldFailARollbackOnlyTransaction() {
        assertThatThrownBy(() -> transactions.run(() -> {
                    insert();
                    own.executeWithoutResult(TransactionStatus::setRollbackOnly);
                }))
                .isInstanceOf(UnexpectedRollbackException.class);
        assertThat(bills()).isEmpty();
    }

    @Test
    void shouldFailTheCommitOfACallerWhoCatchesAFailedStatement() {
        sql.update("INSERT INTO bills VALUES (1)");
        assertThatThrownBy(() -> own.executeWithoutResult(
                        any -> assertThatThrownBy(this::insert).isInstanceOf(SQLException.class)))
                .isInstanceOf(UnexpectedRollbackException.class);
    }

    /** Without the rollback, JPA never returns the connection to its pool. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRollBackATransactionThatFailsTheCheck(boolean isWatched) {
        List<String> calls = new ArrayList<>();
        DataSource aborted = aborted(calls);
        DataSourceTransactionManager manager = new DataSourceTransactionManager(aborted);
        if (isWatched) {
            EndedTransactions ended = new EndedTransactions();
            ended.postProcessBeforeInitialization(manager, "aborted");
            beans.registerSingleton("ended", ended);
        }
        Transactions checked = new SpringTransactions(beans, aborted);

        assertThatThrownBy(
                        () -> new TransactionTemplate(manager).executeWithoutResult(any -> checked.checkBeforeCommit()))
                .hasMessageContaining("cannot commit its events");

        assertThat(calls).containsSubsequence("rollback", "close").doesNotContain("commit");
    }

    /** Its connections refuse statements, as those of PostgreSQL do after an error. */
    private DataSource aborted(List<String> calls) {
        return new DelegatingDataSource(pool) {
            @Override
            public Connection getConnection() throws SQLException {
                Connection real = super.getConnection();
                return (Connection) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                            calls.add(method.getName());
                            if (method.getName().equals("createStatement")) {
                                throw new SQLException("current transaction is aborted", "25P02");
                            }
                            return method.invoke(real, arguments);
                        });
            }
        };
    }

    @Test
    void shouldJoinOnlyARealTransactionOnItsDataSource() {
        assertCannotJoin();
        other.executeWithoutResult(any -> assertCannotJoin());
        own.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
        own.executeWithoutResult(any -> assertCannotJoin());
    }

    @Test
    void shouldNotJoinAFinishedTransaction() throws Exception {
        List<Integer> rejectedAt = new ArrayList<>();
        transactions.run(
                () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        assertCannotJoin();
                        rejectedAt.add(status);
                    }
                }));
        assertThat(rejectedAt).containsExactly(TransactionSynchronization.STATUS_COMMITTED);
    }

    private void assertCannotJoin() {
        assertThat(bills()).isEmpty(); // binds a connection to the thread
        assertThatThrownBy(this::insert)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("@Transactional");
    }

    private void insert() throws SQLException {
        transactions.join(connection -> connection.createStatement().execute("INSERT INTO bills VALUES (1)"));
    }

    private List<Integer> bills() {
        return sql.queryForList("SELECT id FROM bills", Integer.class);
    }
}
