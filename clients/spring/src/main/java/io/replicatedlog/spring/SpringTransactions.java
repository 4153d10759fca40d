package io.replicatedlog.spring;

import io.replicatedlog.postgres.messaging.Transactions;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Spring's transactions on one data source, with JDBC or JPA. Needs spring-jdbc. Thread-safe. */
final class SpringTransactions implements Transactions {
    private static final TransactionDefinition NEW =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    private static final TransactionDefinition EXISTING =
            new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_MANDATORY);

    private final ConfigurableListableBeanFactory beans;
    private final DataSource pool;
    private final Optional<EndedTransactions> ended;

    /** Found late, because JPA's manager may depend on a bean that injects an outbox. */
    private volatile List<PlatformTransactionManager> managers = List.of();

    SpringTransactions(ConfigurableListableBeanFactory beans, DataSource pool) {
        this.beans = beans;
        this.ended = Optional.ofNullable(
                beans.getBeanProvider(EndedTransactions.class).getIfAvailable());
        this.pool = pool instanceof TransactionAwareDataSourceProxy proxy ? proxy.getTargetDataSource() : pool;
    }

    @Override
    public DataSource dataSource() {
        return pool;
    }

    /** Returns the manager that begins the inbox's transactions. */
    PlatformTransactionManager manager() {
        return managers().get(0);
    }

    /** The primary one comes first, and then that of JPA, whose transactions also cover JDBC. */
    private List<PlatformTransactionManager> managers() {
        if (managers.isEmpty()) {
            PlatformTransactionManager primary =
                    beans.getBeanProvider(PlatformTransactionManager.class).getIfUnique();
            managers =
                    BeanFactoryUtils.beansOfTypeIncludingAncestors(beans, PlatformTransactionManager.class)
                            .values()
                            .stream()
                            .filter(manager -> poolOf(manager).equals(Optional.of(pool)))
                            .sorted(Comparator.comparing((PlatformTransactionManager manager) -> manager != primary)
                                    .thenComparing(DataSourceTransactionManager.class::isInstance))
                            .toList();
        }
        if (managers.isEmpty()) {
            throw new IllegalArgumentException(
                    "No transaction manager uses the DataSource of the inbox or outbox. Declare a JdbcTransactionManager or"
                            + " JpaTransactionManager for it, or name another DataSource in replicatedlog.inbox.data-source or replicatedlog.outbox.data-source");
        }
        return managers;
    }

    /** The managers of JDBC, JPA and Hibernate all have this getter, but no interface declares it. */
    static Optional<Object> poolOf(Object manager) {
        return Optional.ofNullable(ReflectionUtils.findMethod(manager.getClass(), "getDataSource"))
                .filter(getter -> Modifier.isPublic(getter.getModifiers()) && getter.trySetAccessible())
                .map(getter -> ReflectionUtils.invokeMethod(getter, manager));
    }

    @Override
    public boolean isLeftBy(Method method) {
        return DeclaredTransaction.of(beans, method, method.getDeclaringClass())
                .filter(DeclaredTransaction::suspends)
                .isPresent();
    }

    @Override
    public void run(Work work) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread()
                .setContextClassLoader(beans.getBeanClassLoader()); // the commit runs application code too
        try {
            TransactionStatus transaction = manager().getTransaction(NEW);
            try {
                work.run();
                if (transaction.isRollbackOnly()) {
                    throw new UnexpectedRollbackException(
                            "The handler returned although its transaction is marked rollback-only. Let exceptions of transactional methods propagate");
                }
            } catch (Exception | Error e) {
                rollBack(manager(), transaction, e);
                throw e;
            }
            manager().commit(transaction);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Override
    public <T> T join(Statements<T> statements) throws SQLException {
        if (ended.filter(all -> all.hasEnded(pool)).isPresent()) {
            throw new IllegalStateException(
                    "This thread's transaction has already ended, so nothing would commit the event."
                            + " Make the call in a BEFORE_COMMIT listener, or in a method with @Transactional(propagation = REQUIRES_NEW)");
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.hasResource(pool)) {
            for (PlatformTransactionManager manager : managers()) {
                Optional<TransactionStatus> transaction = currentOf(manager);
                if (transaction.isPresent()) {
                    return takePart(manager, transaction.get(), statements);
                }
            }
        }
        throw new IllegalStateException(
                "This thread has no transaction on the outbox's DataSource. Make the call in a @Transactional method with"
                        + " that DataSource's transaction manager, or in a @LogListener with inbox = true");
    }

    @Override
    public void checkBeforeCommit() {
        if (!ended.map(all -> all.checkBeforeCommit(pool)).orElse(false)) {
            TransactionSynchronizationManager.registerSynchronization(new CommitCheck(pool));
        }
    }

    /** Spring keeps one of equal callbacks. Being unordered, it follows those that were registered before. */
    private record CommitCheck(DataSource pool) implements TransactionSynchronization {
        @Override
        public void beforeCommit(boolean isReadOnly) {
            requireNotAborted(pool);
        }
    }

    static void requireNotAborted(DataSource pool) {
        Connection connection = DataSourceUtils.getConnection(pool);
        try {
            Transactions.requireNotAborted(connection);
        } catch (SQLException e) {
            // Spring skips the rollback after a TransactionException, and JPA then keeps the connection.
            throw new IllegalStateException(
                    "The transaction cannot commit its events. Let SQL errors propagate, or use a savepoint", e);
        } finally {
            DataSourceUtils.releaseConnection(connection, pool);
        }
    }

    /** A bound connection proves nothing: JdbcTemplate also binds one during a transaction on another database. */
    private static Optional<TransactionStatus> currentOf(PlatformTransactionManager manager) {
        try {
            return Optional.of(manager.getTransaction(EXISTING));
        } catch (IllegalTransactionStateException e) {
            return Optional.empty();
        }
    }

    /** A failure marks the transaction rollback-only, so that a caller who catches it sees the commit fail. */
    private <T> T takePart(PlatformTransactionManager manager, TransactionStatus transaction, Statements<T> statements)
            throws SQLException {
        Connection connection = DataSourceUtils.doGetConnection(pool);
        T result;
        try {
            result = statements.run(connection);
        } catch (SQLException | RuntimeException e) {
            rollBack(manager, transaction, e);
            throw e;
        } finally {
            DataSourceUtils.releaseConnection(connection, pool);
        }
        manager.commit(transaction); // ends only this participation
        return result;
    }

    private static void rollBack(PlatformTransactionManager manager, TransactionStatus transaction, Throwable cause) {
        try {
            manager.rollback(transaction);
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }
}
