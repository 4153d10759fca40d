package io.replicatedlog.postgres.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.client.service.TableJob;
import io.replicatedlog.postgres.Stubs;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Tracing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which database each part of a service uses, and which parts use none. */
class DataSourcesTest {

    private static final String NODE = "http://127.0.0.1:1";

    private final LogClient log = LogClient.builder(NODE)
            .mapper(new EventMapper(event -> "{}", (json, type) -> new Paid(0)))
            .build();
    private final List<String> used = new ArrayList<>();

    record Paid(int cents) {}

    @AfterEach
    void close() {
        log.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            inbox.table=seen                         | default
            outbox.data-source=a                     | a
            inbox.data-source=b                      | b
            outbox.data-source=a inbox.data-source=b | b
            """)
    void shouldUseTheOutboxsDatabaseForAnInboxWithoutItsOwn(String settings, String expected) {
        messaging(settings).inbox();

        assertThat(used).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            inbox.create=true outbox.data-source=a                                      | a
            inbox.create=true outbox.data-source=a inbox.data-source=b                  | b
            outbox.name=shop outbox.create=true outbox.data-source=a inbox.data-source=b | a
            mirror.m.streams=s mirror.m.create=true outbox.data-source=a                | default
            outbox.name=shop outbox.create=true outbox.enabled=false                    | ''
            outbox.name=shop mirror.m.streams=s inbox.table=seen                        | ''
            """)
    void shouldCreateTablesOnlyIfAskedAndWhereTheyAreUsed(String settings, String expected) {
        new PostgresJobs().tableCreations(read(settings), this::pool);

        assertThat(String.join(" ", used)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            outbox.enabled=true                               | outbox:shop mirror:m | a default
            mirror.m.data-source=b                            | outbox:shop mirror:m | a b
            outbox.enabled=false                              | mirror:m             | default
            mirror.m.enabled=false                            | outbox:shop          | a
            """)
    void shouldRunOnlyEnabledJobs(String settings, String names, String pools) {
        List<TableJob> jobs = new PostgresJobs()
                .read(read("outbox.name=shop outbox.data-source=a mirror.m.streams=s " + settings), this::pool);

        assertThat(jobs).extracting(TableJob::name).containsExactly(names.split(" "));
        assertThat(used).containsExactly(pools.split(" "));
    }

    @Test
    void shouldWriteToTheDatabaseOfTheRelay() {
        messaging("outbox.name=shop outbox.data-source=a inbox.data-source=b").outbox(Paid.class);

        assertThat(used).containsExactly("a");
    }

    @Test
    void shouldRejectAnOutboxThatNothingRelays() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> messaging("outbox.table=sent").outbox(Paid.class))
                .withMessageContaining("replicatedlog.outbox.name");
    }

    private MessagingSettings messaging(String settings) {
        return new MessagingSettings(read(settings), log, name -> new JdbcTransactions(pool(name)), Tracing.NONE);
    }

    private DataSource pool(String name) {
        used.add(name.isEmpty() ? "default" : name);
        return Stubs.of(DataSource.class, (method, arguments) -> null);
    }

    private static ServiceSettings read(String settings) {
        Map<String, String> values = new HashMap<>();
        for (String setting : ("client.nodes=" + NODE + " " + settings).split(" ")) {
            values.put("replicatedlog." + setting.split("=")[0], setting.split("=")[1]);
        }
        return ServiceSettings.of(name -> Optional.ofNullable(values.get(name)), values.keySet());
    }
}
