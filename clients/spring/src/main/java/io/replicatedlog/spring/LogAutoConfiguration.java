package io.replicatedlog.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.tracing.Tracer;
import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceSettings;
import io.replicatedlog.postgres.messaging.Tracing;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** The beans of the starter. */
@AutoConfiguration
public class LogAutoConfiguration {

    @Bean
    ServiceSettings replicatedLogSettings(ConfigurableEnvironment environment) {
        return EnvironmentSettings.of(environment);
    }

    @Bean
    @ConditionalOnMissingBean
    LogClient replicatedLogClient(ServiceSettings settings, ApplicationContext context) {
        LogClientBuilder builder = ClientSettings.builder(settings);
        return builder.mappers(events -> EventMapper.among(
                        type -> Optional.ofNullable(
                                context.getBeanProvider(type).getIfAvailable()),
                        events,
                        feature -> isChosen(context.getEnvironment(), feature)))
                .build();
    }

    /** Returns whether the application has set a feature of Jackson, under its name in Spring Boot 3 or 4. */
    private static boolean isChosen(Environment environment, String feature) {
        String name = feature.toLowerCase(Locale.ROOT).replace('_', '-');
        return Stream.of("jackson.deserialization.", "jackson.datatype.datetime.", "jackson2.deserialization.")
                .anyMatch(group -> Binder.get(environment)
                        .bind("spring." + group + name, Boolean.class)
                        .isBound());
    }

    @Bean
    static BeanFactoryPostProcessor replicatedLogEvents() {
        return beans -> EventsResolver.addTo((DefaultListableBeanFactory) beans);
    }

    @Bean
    @Lazy(false)
    LogLifecycle replicatedLogLifecycle(
            ServiceSettings settings,
            ConfigurableListableBeanFactory beans,
            Messaging messaging,
            Environment environment) {
        Duration shutdownTimeout = Binder.get(environment)
                .bindOrCreate("spring.lifecycle", LifecycleProperties.class)
                .getTimeoutPerShutdownPhase();
        return new LogLifecycle(settings, beans, messaging, shutdownTimeout);
    }

    @Bean
    Messaging replicatedLogMessaging(ServiceSettings settings, ConfigurableListableBeanFactory beans) {
        return new Messaging(settings, beans);
    }

    @Bean
    @Lazy(false)
    MigratedDatabase replicatedLogMigratedDatabase() {
        return new MigratedDatabase();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = {
                "org.springframework.transaction.TransactionExecutionListener",
                "org.springframework.jdbc.datasource.DataSourceUtils"
            })
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static class TransactionEnds {
        @Bean
        static EndedTransactions replicatedLogEndedTransactions() {
            return new EndedTransactions();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Tracer.class)
    static class Spans {
        @Bean
        @ConditionalOnMissingBean
        Tracing replicatedLogTracing(ObjectProvider<Tracer> tracers) {
            Tracer tracer = tracers.getIfUnique(() -> Tracer.NOOP);
            return tracer == Tracer.NOOP ? Tracing.NONE : new MicrometerTracing(tracer);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
        @Bean
        LogMeters replicatedLogMeters(LogLifecycle lifecycle) {
            return new LogMeters(lifecycle);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @Conditional(HealthSettings.IndicatorNeeded.class)
    static class HealthOfBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "replicatedLogHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator replicatedLogHealthIndicator(
                LogLifecycle lifecycle, Environment environment) {
            HealthSettings health = new HealthSettings(environment);
            return () -> {
                Map<String, String> problems = health.details(lifecycle);
                return org.springframework.boot.actuate.health.Health.status(health.status(problems))
                        .withDetails(problems)
                        .withDetails(health.counts(lifecycle))
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @Conditional(HealthSettings.IndicatorNeeded.class)
    static class HealthOfBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "replicatedLogHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator replicatedLogHealthIndicator(
                LogLifecycle lifecycle, Environment environment) {
            HealthSettings health = new HealthSettings(environment);
            return () -> {
                Map<String, String> problems = health.details(lifecycle);
                return org.springframework.boot.health.contributor.Health.status(health.status(problems))
                        .withDetails(problems)
                        .withDetails(health.counts(lifecycle))
                        .build();
            };
        }
    }
}
