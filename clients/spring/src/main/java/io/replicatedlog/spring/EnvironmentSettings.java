package io.replicatedlog.spring;

import io.replicatedlog.client.service.ServiceSettings;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;

/** Reads settings with Spring's precedence: the first property source wins, whether it contains a single value or a list. */
final class EnvironmentSettings {
    private EnvironmentSettings() {}

    static ServiceSettings of(ConfigurableEnvironment environment) {
        List<String> names = environment.getPropertySources().stream()
                .flatMap(source -> source instanceof EnumerablePropertySource<?> listed
                        ? Stream.of(listed.getPropertyNames())
                        : Stream.empty())
                .toList();
        Iterable<ConfigurationPropertySource> sources = ConfigurationPropertySources.get(environment);
        // The binder would ignore a placeholder without a value.
        return ServiceSettings.of(
                name -> firstIn(sources, name)
                        .map(value -> environment.getConversionService().convert(value, String.class))
                        .map(environment::resolveRequiredPlaceholders),
                names);
    }

    private static Optional<Object> firstIn(Iterable<ConfigurationPropertySource> sources, String name) {
        ConfigurationPropertyName relaxed = ConfigurationPropertyName.adapt(name, '.');
        for (ConfigurationPropertySource source : sources) {
            Optional<Object> value = exactlyIn(source, name)
                    .or(() -> Optional.ofNullable(source.getConfigurationProperty(relaxed))
                            .map(ConfigurationProperty::getValue))
                    .or(() -> Optional.ofNullable(new Binder(source)
                            .bind(relaxed, Bindable.listOf(String.class))
                            .orElse(null)));
            if (value.isPresent()) {
                return value;
            }
        }
        return Optional.empty();
    }

    /** A consumer's name may contain characters that the binder drops. */
    private static Optional<Object> exactlyIn(ConfigurationPropertySource source, String name) {
        return source.getUnderlyingSource() instanceof PropertySource<?> properties
                ? Optional.ofNullable(properties.getProperty(name))
                : Optional.empty();
    }
}
