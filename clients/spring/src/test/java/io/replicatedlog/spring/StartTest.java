package io.replicatedlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.replicatedlog.client.Events;
import io.replicatedlog.client.LogClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Service;

/** The start of an application whose log is down. {@code JavaServicesIT} runs the starter on real nodes. */
class StartTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LogAutoConfiguration.class))
            .withPropertyValues("replicatedlog.client.nodes[0]=http://127.0.0.1:1");

    record Noted(int pageNumber) {}

    record Service(Events<Noted> events, ObjectProvider<Events<Noted>> later) {}

    static class Good {
        @LogListener(name = "my-notes", streams = "a")
        void on(String text) {}
    }

    static class Twin {
        @LogListener(name = "my-notes", streams = "a")
        void on(String text) {}
    }

    static class Returning {
        @LogListener(name = "my-notes", streams = "a")
        CompletionStage<?> on(String text) {
            return CompletableFuture.completedStage(text);
        }
    }

    @Async
    static class Detached {
        @LogListener(name = "my-notes", streams = "a")
        void on(String text) {}
    }

    static class Unlisted {
        @LogListener(name = "my-notes", streams = "a")
        void on(Runnable event) {}
    }

    static class Empty {
        @LogListener(name = "my-notes", streams = "a")
        void on() {}
    }

    static class Misnamed {
        @LogListener(name = "my-notes", streams = "a b")
        void on(String text) {}
    }

    @Scope("prototype")
    static class Many {
        @LogListener(name = "my-notes", streams = "a")
        void on(String text) {}
    }

    @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Scoped {
        @LogListener(name = "my-notes", streams = "a")
        void on(String text) {}
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Returning.class,
                Detached.class,
                Unlisted.class,
                Empty.class,
                Misnamed.class,
                Many.class,
                Scoped.class
            })
    void shouldNameAWrongListener(Class<?> bean) {
        assertFails(application.withUserConfiguration(bean), bean.getSimpleName() + ".on cannot start");
    }

    @Test
    void shouldCheckEachSpellingOfThePrefix() {
        application
                .withPropertyValues("replicated-log.client.timeout-ms=5000")
                .run(context -> assertThat(context).hasNotFailed());
        assertFails(
                application.withPropertyValues("replicated-log.client.timeout=5"),
                "replicated-log.client.timeout has no effect");
    }

    @Test
    void shouldRefuseTwoListenersOfOneName() {
        assertFails(application.withUserConfiguration(Good.class, Twin.class), "both have the name my-notes");
    }

    @ParameterizedTest
    @CsvSource({
        "client.nodes=n1, client.nodes",
        "client.ca-file=missing.pem, client.ca-file",
        "client.token-file=missing, client.token-file",
        "client.token=${missing}, client.token",
        "client.timeout-ms=5s, client.timeout-ms",
        "client.timeout=5, client.timeout",
        "consumer.my-notes.attempts=0, consumer.my-notes.attempts",
        "consumer.my-notes.outage-on=java.lang.String, consumer.my-notes.outage-on",
        "consumer.my-nodes.attempts=1, consumer.my-nodes.attempts",
        "consumer.my-notes.erasures=true, 'consumer.my-notes.erasures, its parameter must be'",
        "consumer.my-notes.id-field=key, consumer.my-notes.id-field",
        "outbox.nmae=a, outbox.nmae",
        "outbox.name=a/b, outbox.name",
        "outbox.name=a, outbox.data-source",
        "mirror.a.streams=*a, mirror.a.streams"
    })
    void shouldNameAWrongSetting(String setting, String name) {
        assertFails(
                application.withBean(Good.class).withPropertyValues("replicatedlog." + setting),
                "replicatedlog." + name);
    }

    @Test
    void shouldInjectEventsWithTheMapperOfTheApplication() {
        application
                .withBean(
                        ObjectMapper.class,
                        () -> new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE))
                .withBean(Service.class)
                .run(context -> {
                    Service service = context.getBean(Service.class);
                    assertThat(List.of(service.events(), service.later().getObject()))
                            .map(events -> events.toMessage(new Noted(1)))
                            .containsOnly("{\"type\":\"noted\",\"page_number\":1}");
                });
    }

    @Test
    void shouldPreferTheEventsOfTheApplication() {
        Events<Noted> own = new Events<>() {};
        application
                .withInitializer(context -> context.getBeanFactory().registerSingleton("own", own))
                .withBean(Service.class)
                .run(context ->
                        assertThat(context.getBean(Service.class).events()).isSameAs(own));
    }

    @Test
    void shouldLetAnApplicationListAllItsBeans() {
        application.run(
                context -> assertThat(context.getBeansOfType(Object.class)).containsKey("replicatedLogClient"));
    }

    @Test
    void shouldSwitchAListenerOffByAVariable() {
        application
                .withInitializer(context -> context.getEnvironment()
                        .getPropertySources()
                        .addFirst(new SystemEnvironmentPropertySource(
                                "test-systemEnvironment", Map.of("REPLICATEDLOG_CONSUMER_MYNOTES_ENABLED", "false"))))
                .withBean(Good.class)
                .run(context -> assertThat(context.getBean(LogClient.class).failedEntries())
                        .isEmpty());
    }

    @Test
    void shouldStartAndShowThatTheLogIsDown() {
        application
                .withPropertyValues("replicatedlog.client.answerTimeoutMs=100", "replicatedlog.client.timeout-ms=200")
                .withBean(Good.class)
                .run(context -> await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(
                                        context.getBean(LogLifecycle.class).problems())
                                .containsKey("consumer:my-notes")));
    }

    @Test
    void shouldAcceptTheSettingsOfADisabledListenerThatIsAbsent() {
        application
                .withPropertyValues(
                        "replicatedlog.consumer.absent.enabled=false", "replicatedlog.consumer.absent.attempts=3")
                .run(context -> assertThat(context).hasNotFailed());
    }

    interface Notes {}

    static class Hidden extends Good implements Notes {}

    static class LazyBeans {
        @Bean
        @Lazy
        Notes notes() {
            return new Hidden();
        }

        @Bean
        @Lazy
        CharSequence unrelated() {
            return "unused";
        }
    }

    @Test
    void shouldCreateOnlyTheLazyBeanWhoseInterfaceHidesAListener() {
        application.withUserConfiguration(LazyBeans.class).run(context -> {
            assertThat(context.getBean(LogClient.class).failedEntries()).containsOnlyKeys("my-notes");
            assertThat(context.getBeanFactory().getSingletonNames()).doesNotContain("unrelated");
        });
    }

    private static void assertFails(ApplicationContextRunner application, String text) {
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining(text));
    }
}
