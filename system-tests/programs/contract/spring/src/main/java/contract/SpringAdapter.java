package contract;

import com.zaxxer.hikari.HikariDataSource;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A service on Spring Boot 3 or 4, with a database for each of two tenants. */
@SpringBootApplication(proxyBeanMethods = false)
public record SpringAdapter(
        LogClient log,
        Inbox inbox,
        Outbox<Event> outbox,
        Outbox<Event.Invoiced> renamedOutbox,
        ApplicationContext context)
        implements Adapter {

    record Committed(Runnable then) {}

    @Component
    static class Methods {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNew(Runnable work) {
            work.run();
        }

        @Transactional
        public void joining(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void bill(Event.Paid event) {
            throw new UnsupportedOperationException();
        }

        @TransactionalEventListener
        public void on(Committed event) {
            event.then().run();
        }
    }

    public static void main(String[] arguments) {
        new RemoteControl(SpringApplication.run(SpringAdapter.class).getBean(Adapter.class)).run();
    }

    static DataSource pool(String variable) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(System.getenv(variable));
        pool.setUsername(System.getenv("PGUSER"));
        pool.setPassword(System.getenv("PGPASSWORD"));
        pool.setAutoCommit(Boolean.parseBoolean(System.getenv("AUTO_COMMIT")));
        pool.setMinimumIdle(0);
        return pool;
    }

    @Bean
    static DataSource dataSource() {
        AbstractRoutingDataSource tenants = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return RemoteControl.TENANT.get();
            }
        };
        tenants.setDefaultTargetDataSource(pool("DATABASE_URL"));
        tenants.setTargetDataSources(Map.of("second", pool("TENANT_URL")));
        return tenants;
    }

    @Override
    public void inNewTransaction(Runnable work) {
        context.getBean(Methods.class).inNew(work);
    }

    @Override
    public void afterCommit(Runnable work) {
        inNewTransaction(() -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    inNewTransaction(work);
                    work.run();
                }
            });
            context.publishEvent(new Committed(work));
            context.publishEvent(
                    new Committed(() -> context.getBean(Methods.class).joining(work)));
        });
    }

    @Override
    public int unnoticed(Runnable work) {
        inNewTransaction(() -> context.publishEvent(new Committed(work)));
        return 1;
    }

    @Override
    public void beforeCommit(Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                work.run();
            }
        });
    }

    @Override
    public void swallowSqlError() {
        try {
            context.getBean(JdbcTemplate.class).execute("SELECT 1 / 0");
        } catch (DataAccessException e) {
            // The mistake under test.
        }
    }

    @Override
    public void consumeInNewTransaction(String name, String streams) {
        Methods methods = context.getBean(Methods.class);
        inbox.consume(name, streams, Event.Paid.class, event -> methods.bill(event.data()));
    }

    @Override
    public void stopAndStart() {
        ((Lifecycle) context).stop();
        ((Lifecycle) context).start();
    }

    @Override
    public Storage storage() {
        return context.getBeanProvider(Storage.class)
                .getIfAvailable(() -> context.getBean(JdbcTemplate.class)::execute);
    }

    /** The indicator's interface differs between Spring Boot 3 and 4. */
    @Override
    public String health() throws ReflectiveOperationException {
        Object indicator = context.getBean("replicatedLogHealthIndicator");
        return indicator
                .getClass()
                .getInterfaces()[0]
                .getMethod("health")
                .invoke(indicator)
                .toString();
    }
}
