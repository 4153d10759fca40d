package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceJobs;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.JdbcTransactions;
import io.replicatedlog.postgres.messaging.MessagingSettings;
import io.replicatedlog.postgres.messaging.Tracing;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class EnvironmentSettingsTest {
    private static final String NODES = "replicatedlog.client.nodes";

    @Test
    void shouldPreferTheEarlierSourceWhateverItsForm() {
        Map<String, PropertySource<?>> forms = Map.of(
                "a", new MapPropertySource("single", Map.of(NODES, "a")),
                "b,c", new MapPropertySource("list", Map.of(NODES + "[0]", "b", NODES + "[1]", "${missing:c}")),
                "d", new MapPropertySource("relaxed", Map.of("replicated-log.client.nodes", "d")),
                "e",
                        new SystemEnvironmentPropertySource(
                                "test-systemEnvironment", Map.of("REPLICATEDLOG_CLIENT_NODES_0", "e")));
        forms.forEach((expected, profile) -> forms.values().forEach(base -> {
            StandardEnvironment environment = new StandardEnvironment();
            environment.getPropertySources().addFirst(base);
            environment.getPropertySources().addFirst(profile);
            assertThat(EnvironmentSettings.of(environment).text("client.nodes")).contains(expected);
        }));
    }

    @Test
    void shouldDescribeEachSettingForIdes() throws IOException {
        Map<String, String> values = Map.of(NODES, "http://127.0.0.1:1", "replicatedlog.outbox.name", "shop");
        Set<String> read = new TreeSet<>();
        ServiceSettings settings = ServiceSettings.of(
                name -> {
                    read.add(name);
                    return Optional.ofNullable(values.get(name));
                },
                List.of());
        DataSource pool = new DriverManagerDataSource();
        new ServiceJobs(settings, name -> pool);
        try (LogClient log = ClientSettings.builder(settings).build();
                InputStream metadata =
                        LogListener.class.getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            new MessagingSettings(settings, log, name -> new JdbcTransactions(pool), Tracing.NONE).inbox();
            assertThat(new ObjectMapper().readTree(metadata).findValuesAsText("name"))
                    .containsAll(read);
        }
    }
}
