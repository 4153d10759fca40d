package io.replicatedlog.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.replicatedlog.client.EventMapper;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.LogClientBuilder;
import io.replicatedlog.client.service.ClientSettings;
import io.replicatedlog.client.service.ServiceSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;

/** The beans of the starter. */
@AutoConfiguration
public class LogAutoConfiguration {

    @Bean
    ServiceSettings replicatedLogSettings(ConfigurableEnvironment environment) {
        List<String> names = environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames())
                        : Stream.empty())
                .toList();
        Binder binder = Binder.get(environment);
        // The binder knows the lists of YAML and every spelling of a name, but it ignores a placeholder without a
        // value.
        return ServiceSettings.of(
                name -> Optional.ofNullable(environment.getProperty(name))
                        .or(() -> Optional.ofNullable(binder.bind(
                                                ConfigurationPropertyName.adapt(name, '.'),
                                                Bindable.listOf(String.class))
                                        .orElse(null))
                                .map(values -> environment.resolveRequiredPlaceholders(String.join(",", values)))),
                names);
    }

    @Bean
    @ConditionalOnMissingBean
    LogClient replicatedLogClient(ServiceSettings settings, ApplicationContext context) {
        LogClientBuilder builder = ClientSettings.builder(settings);
        settings.group("client").refuseUnknown();
        return builder.mappers(events -> EventMapper.among(
                        type -> Optional.ofNullable(
                                context.getBeanProvider(type).getIfAvailable()),
                        events))
                .build();
    }

    @Bean
    static BeanFactoryPostProcessor replicatedLogEvents() {
        return beans -> EventsResolver.addTo((DefaultListableBeanFactory) beans);
    }

    @Bean
    @Lazy(false)
    LogLifecycle replicatedLogLifecycle(ServiceSettings settings, ConfigurableListableBeanFactory beans) {
        return new LogLifecycle(settings, beans);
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
    static class HealthOfBoot3 {
        @Bean
        @ConditionalOnMissingBean(name = "replicatedLogHealthIndicator")
        org.springframework.boot.actuate.health.HealthIndicator replicatedLogHealthIndicator(LogLifecycle lifecycle) {
            return () -> {
                Map<String, String> problems = lifecycle.problems();
                return org.springframework.boot.actuate.health.Health.status(problems.isEmpty() ? "UP" : "DOWN")
                        .withDetails(problems)
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    static class HealthOfBoot4 {
        @Bean
        @ConditionalOnMissingBean(name = "replicatedLogHealthIndicator")
        org.springframework.boot.health.contributor.HealthIndicator replicatedLogHealthIndicator(
                LogLifecycle lifecycle) {
            return () -> {
                Map<String, String> problems = lifecycle.problems();
                return org.springframework.boot.health.contributor.Health.status(problems.isEmpty() ? "UP" : "DOWN")
                        .withDetails(problems)
                        .build();
            };
        }
    }
}
