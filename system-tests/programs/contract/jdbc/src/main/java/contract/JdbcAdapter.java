package contract;

import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.postgres.messaging.Tracing;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import javax.sql.DataSource;

/** A service without a framework. */
record JdbcAdapter(LogClient log, ServiceSettings settings, JdbcTransactions transactions, ServiceJobs jobs)
        implements Adapter {

    public static void main(String[] arguments) {
        ServiceSettings settings = ServiceSettings.of(
                name -> Optional.ofNullable(
                        System.getenv(name.toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"))),
                List.of());
        var mapper = new JacksonMapper().mapper();
        LogClient log = ClientSettings.builder(settings)
                .mappers(any -> new EventMapper(mapper::writeValueAsString, mapper::readValue))
                .build();
        DataSource pool = SpringAdapter.pool("DATABASE_URL");
        ServiceJobs jobs = new ServiceJobs(settings, any -> pool);
        jobs.start();
        new RemoteControl(new JdbcAdapter(log, settings, new JdbcTransactions(pool), jobs)).run();
    }

    @Override
    public Inbox inbox() {
        return new MessagingSettings(settings, log, any -> transactions, Tracing.NONE).inbox();
    }

    @Override
    public Outbox<Event> outbox() {
        return new Outbox<>(log.events(Event.class), transactions);
    }

    @Override
    public Outbox<Event.Invoiced> renamedOutbox() {
        return new Outbox<>(log.events(Event.Invoiced.class), transactions);
    }

    @Override
    public void inNewTransaction(Runnable work) throws Exception {
        transactions.run(work::run);
    }

    @Override
    public void appendSeparately(String stream, Event event) throws Exception {
        JdbcTransactions second = new JdbcTransactions(transactions.dataSource());
        second.run(() -> new Outbox<>(log.events(Event.class), second).append(stream, event));
    }

    @Override
    public Storage storage() {
        return sql -> {
            try (Statement statement = transactions.connection().createStatement()) {
                statement.execute(sql);
            }
        };
    }

    @Override
    public void swallowSqlError() {
        try {
            storage().update("SELECT 1 / 0");
        } catch (SQLException e) {
            // The mistake under test.
        }
    }

    @Override
    public String health() {
        return jobs.problemsWith(log) + " " + ServiceJobs.countsOf(log);
    }
}
