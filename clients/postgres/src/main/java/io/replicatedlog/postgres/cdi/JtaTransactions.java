package io.replicatedlog.postgres.cdi;

import io.replicatedlog.client.cdi.ApplicationBeans;
import io.replicatedlog.postgres.messaging.Transactions;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import jakarta.transaction.UserTransaction;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.sql.DataSource;

/** The platform's transactions on one data source. Load this class only if Jakarta Transactions is present. Thread-safe. */
final class JtaTransactions implements Transactions {
    static final String MISSING =
            "The inbox and the outbox need Jakarta Transactions. On Liberty, add the feature persistence,"
                    + " or jdbc and jndi. On Quarkus, add quarkus-jdbc-postgresql";

    private static final String AFTER_COMMIT =
            " If this code runs after a commit, move it to BEFORE_COMPLETION, or use REQUIRES_NEW on another bean";

    private final DataSource pool;
    private final TransactionSynchronizationRegistry registry;
    private final ApplicationBeans beans;
    private final RequestScope requests;

    private volatile boolean isKnownToEnlist;

    private JtaTransactions(
            DataSource pool,
            TransactionSynchronizationRegistry registry,
            ApplicationBeans beans,
            RequestScope requests) {
        this.pool = pool;
        this.registry = registry;
        this.beans = beans;
        this.requests = requests;
    }

    static Transactions of(ApplicationBeans beans, String dataSource, RequestScope requests) {
        var registry = beans.find(TransactionSynchronizationRegistry.class).orElseGet(JtaTransactions::registryInJndi);
        return new JtaTransactions(beans.pool(dataSource), registry, beans, requests);
    }

    private static TransactionSynchronizationRegistry registryInJndi() {
        try {
            return InitialContext.doLookup("java:comp/TransactionSynchronizationRegistry");
        } catch (NamingException e) {
            throw new IllegalArgumentException(MISSING, e);
        }
    }

    @Override
    public DataSource dataSource() {
        return pool;
    }

    /** Only this method touches {@link UserTransaction}, which is forbidden inside a container's transaction. */
    @Override
    public void run(Work work) throws Exception {
        UserTransaction transaction =
                beans.find(UserTransaction.class).orElseThrow(() -> new IllegalStateException(MISSING));
        requests.run(() -> {
            transaction.begin();
            try {
                Object key = registry.getTransactionKey();
                work.run();
                if (!key.equals(registry.getTransactionKey())) {
                    throw new IllegalStateException(
                            "The handler must not end its transaction: return to commit, or throw to roll back");
                }
                transaction.commit(); // throws after a timeout or setRollbackOnly
            } catch (Exception | Error e) {
                rollBack(transaction, e);
                throw e;
            }
        });
    }

    @Override
    public boolean isLeftBy(Method method) {
        return Optional.ofNullable(method.getAnnotation(Transactional.class))
                .or(() -> Optional.ofNullable(method.getDeclaringClass().getAnnotation(Transactional.class)))
                .filter(declared -> declared.value() == TxType.REQUIRES_NEW || declared.value() == TxType.NOT_SUPPORTED)
                .isPresent();
    }

    private static void rollBack(UserTransaction transaction, Throwable failure) {
        try {
            if (transaction.getStatus() != Status.STATUS_NO_TRANSACTION) {
                transaction.rollback();
            }
        } catch (SystemException | RuntimeException e) {
            failure.addSuppressed(e);
        }
    }

    @Override
    public <T> T join(Statements<T> statements) throws SQLException {
        int status = registry.getTransactionStatus();
        if (status != Status.STATUS_ACTIVE) {
            throw new IllegalStateException(
                    status == Status.STATUS_NO_TRANSACTION
                            ? "This thread is in no transaction. Make the call inside a @Transactional method or an inbox handler."
                                    + AFTER_COMMIT
                            : "This thread's transaction has ended, has timed out, or is marked for rollback."
                                    + AFTER_COMMIT);
        }
        try {
            requireEnlistment();
            try (Connection connection = pool.getConnection()) {
                return statements.run(connection);
            }
        } catch (SQLException e) {
            // If the caller swallows the failure, PostgreSQL would silently turn the commit into a rollback.
            if (registry.getTransactionStatus() == Status.STATUS_ACTIVE) {
                registry.setRollbackOnly();
            }
            throw e;
        }
    }

    @Override
    public void checkBeforeCommit() {
        if (registry.getResource(this) == null) {
            registry.putResource(this, Boolean.TRUE);
            CommitCheck check = new CommitCheck();
            try {
                registry.registerInterposedSynchronization(check);
            } catch (IllegalStateException commitHasBegun) { // Quarkus takes no callback during Hibernate's last flush
                check.beforeCompletion();
            }
        }
    }

    private final class CommitCheck implements Synchronization {
        @Override
        public void beforeCompletion() {
            if (registry.getTransactionStatus() == Status.STATUS_ACTIVE) {
                try (Connection connection = pool.getConnection()) {
                    Transactions.requireNotAborted(connection);
                } catch (SQLException e) {
                    throw new IllegalStateException(
                            "The transaction cannot commit its events. Let SQL errors propagate, or use a savepoint",
                            e);
                }
            }
        }

        @Override
        public void afterCompletion(int status) {
            // The check has nothing to release.
        }
    }

    /** JDBC cannot tell whether a pool enlists and shares its connections. If it does, two of them are in the same PostgreSQL transaction. */
    private void requireEnlistment() throws SQLException {
        if (!isKnownToEnlist) {
            long first = transactionId();
            if (transactionId() != first) {
                throw new IllegalStateException("The data source does not take part in this thread's transaction."
                        + " Choose a transactional one with shareable connections in replicatedlog.outbox.data-source"
                        + " or replicatedlog.inbox.data-source");
            }
            isKnownToEnlist = true;
        }
    }

    private long transactionId() throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT txid_current()")) {
            row.next();
            return row.getLong(1);
        }
    }
}
