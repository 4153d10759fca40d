package contract;

import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.cdi.ApplicationExecutor;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.context.control.RequestContextController;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.ObservesAsync;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Inject;
import jakarta.persistence.EntityManager;
import jakarta.persistence.PersistenceContext;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.naming.InitialContext;
import javax.naming.NamingException;
import javax.sql.DataSource;

/** A service on Quarkus or Open Liberty. */
@ApplicationScoped
public class CdiAdapter implements Adapter {
    @Inject
    LogClient log;

    @Inject
    Inbox inbox;

    @Inject
    Outbox<Event> outbox;

    @Inject
    Outbox<Event.Invoiced> renamedOutbox;

    @Inject
    Methods methods;

    @Inject
    jakarta.enterprise.event.Event<Committed> commits;

    @Inject
    jakarta.enterprise.event.Event<Committing> completions;

    @Inject
    Request request;

    @Inject
    RequestContextController requests;

    @PersistenceContext
    EntityManager entities;

    public record Committed(Runnable then) {}

    public record Committing(Runnable first) {}

    @RequestScoped
    public static class Request {
        private Runnable last;

        public void atEnd(Runnable work) {
            last = work;
        }

        @PreDestroy
        void end() {
            last.run();
        }
    }

    @ApplicationScoped
    public static class Methods {
        @Transactional(TxType.REQUIRES_NEW)
        public void inNew(Runnable work) {
            work.run();
        }

        @Transactional(TxType.REQUIRES_NEW)
        public void bill(DeliveredEvent<Event.Paid> event) {
            throw new UnsupportedOperationException();
        }

        void on(@Observes(during = TransactionPhase.BEFORE_COMPLETION) Committing event) {
            event.first().run();
        }

        void on(@Observes(during = TransactionPhase.AFTER_SUCCESS) Committed event) {
            event.then().run();
        }

        void later(@ObservesAsync Committed event) {
            event.then().run();
        }
    }

    void start(@Observes Startup event, ApplicationExecutor threads) {
        threads.execute(new RemoteControl(this));
    }

    @Override
    public LogClient log() {
        return log;
    }

    @Override
    public Inbox inbox() {
        return inbox;
    }

    @Override
    public Outbox<Event> outbox() {
        return outbox;
    }

    @Override
    public Outbox<Event.Invoiced> renamedOutbox() {
        return renamedOutbox;
    }

    @Override
    public void inNewTransaction(Runnable work) {
        methods.inNew(work);
    }

    @Override
    public void afterCommit(Runnable work) {
        inNewTransaction(() -> commits.fire(new Committed(() -> {
            inNewTransaction(work);
            work.run();
        })));
    }

    @Override
    public int unnoticed(Runnable work) {
        inNewTransaction(() -> commits.fire(new Committed(work)));
        commits.fireAsync(new Committed(work));
        requests.activate();
        request.atEnd(work);
        try {
            requests.deactivate();
        } catch (IllegalStateException e) {
            // A container may also pass the exception on.
        }
        return 3;
    }

    @Override
    public void beforeCommit(Runnable work) {
        completions.fire(new Committing(work));
    }

    @Override
    public void swallowSqlError() {
        try (Connection connection = pool().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT 1 / 0");
        } catch (SQLException e) {
            // The mistake under test.
        }
    }

    private static DataSource pool() {
        Instance<DataSource> bean = CDI.current().select(DataSource.class);
        try {
            return bean.isResolvable() ? bean.get() : InitialContext.doLookup("java:comp/DefaultDataSource");
        } catch (NamingException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void consumeInNewTransaction(String name, String streams) {
        inbox.consume(name, streams, Event.Paid.class, methods::bill);
    }

    @Override
    public Storage storage() {
        return new JpaStorage(entities);
    }

    /** Returns the data in the form of a map's {@code toString}. */
    @Override
    public String health() throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + System.getenv("PORT") + "/health")
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8).replaceAll("\": ?\"", "=");
        }
    }
}
