package io.replicatedlog.spring;

import java.util.Map;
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

    private enum State {
        OPEN,
        HAS_EVENTS,
        ENDED
    }

    /** By the connection holder of each transaction. */
    private final ThreadLocal<Map<Object, State>> states = ThreadLocal.withInitial(WeakHashMap::new);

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

                @Override
                public void beforeCommit(TransactionExecution transaction) {
                    SpringTransactions.poolOf(manager)
                            .filter(pool -> transaction.isNewTransaction() && stateOf(pool) == State.HAS_EVENTS)
                            .ifPresent(pool -> SpringTransactions.requireNotAborted((DataSource) pool));
                }
            });
        }
        return bean;
    }

    private void watch(Object holder) {
        states.get().put(holder, State.OPEN);
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public int getOrder() {
                return Ordered.HIGHEST_PRECEDENCE;
            }

            @Override
            public void afterCommit() {
                states.get().put(holder, State.ENDED);
            }

            @Override
            public void afterCompletion(int status) {
                states.get().put(holder, State.ENDED);
            }
        });
    }

    /** Returns whether the calling thread's transaction on this pool has ended. */
    boolean hasEnded(DataSource pool) {
        return stateOf(pool) == State.ENDED;
    }

    /**
     * Makes the commit check the calling thread's transaction after all synchronizations. Spring never calls a synchronization that is
     * registered in the phase {@code BEFORE_COMMIT}.
     *
     * @return false if this class has not seen the transaction begin
     */
    boolean checkBeforeCommit(DataSource pool) {
        return states.get().replace(TransactionSynchronizationManager.getResource(pool), State.HAS_EVENTS) != null;
    }

    private State stateOf(Object pool) {
        return states.get().get(TransactionSynchronizationManager.getResource(pool));
    }
}
