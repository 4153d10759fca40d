package listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.tracing.Tracer;
import io.replicatedlog.client.DeliveredEvent;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import io.replicatedlog.junit.KeptLog;
import io.replicatedlog.postgres.messaging.Inbox;
import io.replicatedlog.postgres.messaging.Outbox;
import io.replicatedlog.spring.LogListener;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** An application with lazy beans, an inbox and an outbox, on a real node and a schema of its own. */
@KeptLog
class InboxListenersTest {
    private static final String TRACE = "1234567890abcdef1122334455667788";

    private final String name = "n" + System.nanoTime();
    private final DriverManagerDataSource database = new DriverManagerDataSource(
            System.getenv("DATABASE_URL") + "?currentSchema=" + name,
            System.getenv("PGUSER"),
            System.getenv("PGPASSWORD"));
    private final JdbcTemplate sql = new JdbcTemplate(database);

    record Paid(long cents) {}

    record Billed(long cents) {}

    @Entity
    @Table(name = "bills")
    static class Bill {
        @Id
        @GeneratedValue(strategy = GenerationType.IDENTITY)
        Long id;

        long cents;
    }

    interface Bills {
        void save(long cents);
    }

    static class WithJpa {
        @Bean
        Bills bills(EntityManager entities) {
            return cents -> {
                Bill bill = new Bill();
                entities.persist(bill);
                bill.cents = cents; // written by the commit
            };
        }
    }

    static class WithJdbc {
        @Bean
        Bills bills(JdbcTemplate sql) {
            return cents -> sql.update("INSERT INTO bills (cents) VALUES (?)", cents);
        }

        @Bean
        PlatformTransactionManager transactionManager(DataSource pool) {
            return new DataSourceTransactionManager(pool);
        }
    }

    static class Billing {
        @Autowired
        Bills bills;

        @Autowired
        Outbox<Billed> outbox;

        private int calls;

        @LogListener(name = "${name}", streams = "${name}", inbox = true)
        @Transactional
        void bill(DeliveredEvent<Paid> event) throws IOException {
            if (event.delivery().erasure()) {
                bills.save(-1);
                return;
            }
            bills.save(event.data().cents());
            outbox.append(event.stream() + "-bills", new Billed(event.data().cents()));
            calls++;
            if (calls == 1) {
                throw new IOException("The printer is off");
            }
            if (calls == 2) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    @EnableAutoConfiguration
    static class Application {
        final List<String> traces = new CopyOnWriteArrayList<>();
        final List<Billed> audited = new CopyOnWriteArrayList<>();

        @Autowired
        Tracer tracer;

        @Autowired
        Outbox<Billed> outbox;

        @LogListener(name = "${name}-traces", streams = "${name}-bills")
        void trace(Billed event) {
            traces.add(tracer.currentSpan().context().traceId());
        }

        @Bean
        ApplicationRunner audit(Inbox inbox, TransactionTemplate transaction, Environment settings) {
            String name = settings.getProperty("name");
            return arguments -> {
                transaction.executeWithoutResult(any -> outbox.append(name + "-opening", new Billed(0)));
                inbox.consume(name + "-audit", name + "-*", Billed.class, event -> audited.add(event.data()));
            };
        }
    }

    @BeforeEach
    void createSchema() {
        sql.execute("CREATE SCHEMA " + name);
    }

    @AfterEach
    void dropSchema() {
        sql.execute("DROP SCHEMA " + name + " CASCADE");
    }

    @ParameterizedTest
    @ValueSource(classes = {WithJpa.class, WithJdbc.class})
    void shouldBillOnceDespiteFailuresAndDuplicates(Class<?> storage, LogClient log) {
        try (ConfigurableApplicationContext context = start(storage)) {
            Application application = context.getBean(Application.class);
            assertThat(sql.queryForList("TABLE earlier_tables", String.class)).doesNotContain("inbox", "outbox");

            for (int cents : List.of(5, 5, 7)) {
                log.stream(name).append("""
                        {"type":"paid","cents":%d,"eventId":"e%d","traceparent":"00-%s-aabbccddeeff0011-01"}""".formatted(cents, cents, TRACE));
            }
            patiently()
                    .untilAsserted(() ->
                            assertThat(application.audited).map(Billed::cents).containsExactly(0L, 5L, 7L));
            patiently().untilAsserted(() -> assertThat(application.traces).containsExactly(TRACE, TRACE));

            assertThat(context.getBean(MeterRegistry.class)
                            .get("replicatedlog.listener.duplicates")
                            .tag("name", name)
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertPausesTheInjectedInbox(context, log);

            log.erase(name, "request").toCompletableFuture().join();
            patiently()
                    .untilAsserted(() -> assertThat(sql.queryForList("SELECT cents FROM bills ORDER BY id", Long.class))
                            .containsExactly(5L, 7L, -1L));
        }
    }

    /** A cached test context is stopped and started in this way. */
    private void assertPausesTheInjectedInbox(ConfigurableApplicationContext context, LogClient log) {
        Lifecycle listeners = context.getBean("replicatedLogLifecycle", Lifecycle.class);
        listeners.stop();
        assertThat(new Consumers(log).list())
                .filteredOn(consumer -> consumer.name().equals(name + "-audit"))
                .singleElement()
                .matches(consumer -> consumer.owner().isEmpty());
        listeners.start();
        log.events(Billed.class).append(name + "-later", new Billed(8));
        patiently().until(() -> context.getBean(Application.class).audited.contains(new Billed(8)));
    }

    private ConfigurableApplicationContext start(Class<?> storage) {
        return new SpringApplicationBuilder(Application.class, Billing.class, storage)
                .web(WebApplicationType.NONE)
                .lazyInitialization(true)
                .properties(
                        "name=" + name,
                        "spring.config.name=none",
                        "spring.datasource.url=" + database.getUrl(),
                        "spring.datasource.username=${PGUSER}",
                        "spring.datasource.password=${PGPASSWORD}",
                        "spring.sql.init.mode=always",
                        "spring.sql.init.schema-locations=classpath:listeners/migration.sql",
                        "replicatedlog.outbox.name=" + name,
                        "replicatedlog.outbox.create=true",
                        "replicatedlog.inbox.create=true",
                        "replicatedlog.consumer." + name + ".erasures=true",
                        "replicatedlog.consumer." + name + "-audit.attempts=3")
                .run();
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(1));
    }
}
