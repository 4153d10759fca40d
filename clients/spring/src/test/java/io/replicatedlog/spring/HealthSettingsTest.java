package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class HealthSettingsTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
            .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
            .withPropertyValues("replicatedlog.client.nodes=http://127.0.0.1:1");

    @ParameterizedTest
    @CsvSource({
        "management.endpoint.health.group.readiness.show-details=always, UP",
        "management.endpoint.health.group.readiness.include=db, UP",
        "management.endpoint.health.group.readiness.exclude=replicatedLog, UP",
        "'management.endpoint.health.group.readiness.include=db,replicatedLog', DOWN",
        "management.endpoint.health.group.own.include[0]=*, DOWN",
        "replicatedlog.health.readiness=true, DOWN"
    })
    void shouldBeDownOnlyAfterAnOptIn(String setting, String status) {
        application
                .withPropertyValues(setting, "replicatedlog.outbox.name=shop")
                .withBean(DataSource.class, () -> new DriverManagerDataSource("jdbc:none:"))
                .run(context -> {
                    HealthIndicator indicator = context.getBean(HealthIndicator.class);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> indicator.health().getDetails().containsKey("outbox:shop"));
                    assertThat(indicator.health().getStatus()).hasToString(status);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "management.health.replicatedlog.enabled=false, 0",
        "management.health.replicatedLog.enabled=false, 0",
        "management.health.defaults.enabled=false, 0",
        "management.health.defaults.enabled=false management.health.replicated-log.enabled=true, 1",
        "management.health.defaults.enabled=false management.endpoint.health.group.a.include=replicatedLog, 1"
    })
    void shouldObeyTheSwitches(String settings, int indicators) {
        application
                .withPropertyValues(settings.split(" "))
                .run(context -> assertThat(context.getBeansOfType(HealthIndicator.class))
                        .hasSize(indicators));
    }
}
