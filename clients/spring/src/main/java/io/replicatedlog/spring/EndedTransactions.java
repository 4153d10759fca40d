package io.replicatedlog.spring;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Notices the end of each transaction. While Spring runs the callbacks after a commit or a rollback, it still reports the transaction as
 * active, and lets new work join it. The database cannot tell either, because the driver just begins another one. Needs Spring 6.1.
 */
final class EndedTransactions implements BeanPostProcessor {

    /** The connection holders whose transaction has ended. */
    private final ThreadLocal<Set<Object>> ended =
            ThreadLocal.withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            manager.addListener(new TransactionExecutionListener() {
                @Override
                public void afterBegin(TransactionExecution transaction, Throwable failure) {
                    if (failure == null
                            && transaction.isNewTransaction()
                            && TransactionSynchronizationManager.isSynchronizationActive()) {
                        SpringTransactions.poolOf(manager)
                                .map(TransactionSynchronizationManager::getResource)
                                .ifPresent(EndedTransactions.this::watch);
                    }
                }
            });
        }
        return bean;
    }

    private void watch(Object holder) {
        ended.get().remove(holder);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return Ordered.HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCommit() {
                ended.get().add(holder);
            }

            @Override
            public void afterCompletion(int status) {
                ended.get().add(holder);
            }
        });
    }

    /** Returns whether the calling thread's transaction on this pool has ended. */
    boolean hasEnded(DataSource pool) {
        return ended.get().contains(TransactionSynchronizationManager.getResource(pool));
    }
}
