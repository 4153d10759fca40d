package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.replicatedlog.client.LogClient;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LogMetersTest {
    record Billed(String order) {}

    /** A registry publishes once more at shutdown, and takes a lower count for a restart. */
    @Test
    void shouldKeepCountingRejectionsAfterAStop() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
                .withPropertyValues("replicatedlog.client.nodes=http://127.0.0.1:1")
                .run(context -> {
                    MeterRegistry registry = new SimpleMeterRegistry();
                    context.getBean(LogMeters.class).bindTo(registry);
                    context.getBean(LogClient.class).events(Billed.class).countRejected();

                    context.stop();

                    assertThat(registry.get("replicatedlog.outbox.rejected")
                                    .functionCounter()
                                    .count())
                            .isEqualTo(1);
                });
    }
}
