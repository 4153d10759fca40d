package io.replicatedlog.client.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ConsumerSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import jakarta.enterprise.event.Startup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each setting works or is reported by name, with the implementation of MicroProfile Config in Liberty and Quarkus. */
class ConfigValuesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicatedlog.outbox.name=${UNSET}                                          | replicatedlog.outbox.name
            replicatedlog.client.token=secret${UNSET}                                   | replicatedlog.client.token
            replicated-log.outbox.name=secret                                           | replicated-log.outbox.name
            replicatedlog.outbox.datasource=b                                           | replicatedlog.outbox.datasource
            replicatedlog.outbox.data_source=b                                          | replicatedlog.outbox.data_source
            replicatedlog.outbox.data-source=a REPLICATEDLOG_OUTBOX_DATASOURCE=b         | REPLICATEDLOG_OUTBOX_DATASOURCE
            replicatedlog.consumers.billing.attempts=3                                  | replicatedlog.consumers.billing.attempts
            replicatedlog.outbx.keep=3                                                  | replicatedlog.outbx.keep
            replicatedlog.inboxes.table=3                                               | replicatedlog.inboxes.table
            replicatedlog.cleint.nodes=3                                                | replicatedlog.cleint.nodes
            replicatedlog.mirrer.a.streams=3                                            | replicatedlog.mirrer.a.streams
            replicatedlog.heallth.readiness=3                                           | replicatedlog.heallth.readiness
            replicatedlog.consumer.billing.atempts=3                                    | replicatedlog.consumer.billing.atempts
            replicatedlog.consumer.billing.leaseMs=3000                                 | replicatedlog.consumer.billing.leaseMs
            mp.messaging.incoming.a.connector=replicated-log mp.messaging.incoming.a.stream=${UNSET} | mp.messaging.incoming.a.stream
            """)
    void shouldNameASettingWithoutEffect(String settings, String name) {
        assertThat(warningsOf(settings))
                .anyMatch(line -> line.startsWith(name + " has no effect"))
                .noneMatch(line -> line.contains("secret"));
    }

    @ParameterizedTest
    @CsvSource({
        "replicatedlog.outbox.name=${UNSET:}",
        "replicatedlog.outbox.name=",
        "REPLICATEDLOG_URL=a REPLICATEDLOG_TOKEN_FILE=b REPLICATEDLOG_HEARTBEAT_MS=1 replicatedlog.test.url=c",
        "REPLICATEDLOG_OUTBOX_DATA_SOURCE=",
        "replicatedlog.outbox.data-source=a REPLICATEDLOG_OUTBOX_DATA_SOURCE=b",
        "REPLICATEDLOG_CONSUMER_BILLING_LEASE_MS=3000 replicatedlog.inbox.table=b",
        "mp.messaging.incoming.a.connector=other mp.messaging.incoming.a.topic=${UNSET}"
    })
    void shouldAcceptSilently(String settings) {
        assertThat(warningsOf(settings)).isEmpty();
    }

    @Test
    void shouldRejectAnUnknownSettingOfTheInbox() {
        assertThatThrownBy(() -> warningsOf("replicatedlog.inbox.tabel=b"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("replicatedlog.inbox.tabel has no effect");
    }

    @Test
    void shouldRejectAnUnknownSettingOfTheClient() {
        ApplicationSettings application =
                configured("replicatedlog.client.nodes=http://127.0.0.1:1 replicatedlog.client.timeout=5");
        application.open();

        assertThatThrownBy(() -> ClientSettings.builder(application.all()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("replicatedlog.client.timeout has no effect");
    }

    private static ApplicationSettings configured(String settings) {
        Map<String, String> properties = new HashMap<>();
        Map<String, String> variables = new HashMap<>();
        for (String setting : settings.split(" ")) {
            String[] parts = setting.split("=", 2);
            (parts[0].contains(".") ? properties : variables).put(parts[0], parts[1]);
        }
        ApplicationSettings application = new ApplicationSettings();
        application.config = new SmallRyeConfigBuilder()
                .addDefaultInterceptors()
                .withSources(new PropertiesConfigSource(properties, "file", 100), new EnvConfigSource(variables, 300))
                .build();
        return application;
    }

    private static List<String> warningsOf(String settings) {
        ApplicationSettings application = configured(settings);
        List<String> warnings = new ArrayList<>();
        Logger log = Logger.getLogger(ServiceSettings.class.getName());
        log.setFilter(line -> !warnings.add(line.getMessage()));
        try {
            application.open();
            application.checkExpressions(new Startup());
            application.all().text("outbox.data-source");
            ConsumerSettings.options(application.all().group("consumer.billing"));
            new ServiceJobs(application.all(), name -> fail("No pool is needed")).start();
            application.checkConsumers(new Startup());
        } finally {
            log.setFilter(null);
        }
        return warnings;
    }
}
