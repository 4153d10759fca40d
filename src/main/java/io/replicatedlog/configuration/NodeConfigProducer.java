package io.replicatedlog.configuration;

import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeConfigReader;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Optional;
import java.util.logging.Logger;
import org.eclipse.microprofile.config.Config;

/** Produces the node's configuration from MicroProfile Config, once. */
@ApplicationScoped
public class NodeConfigProducer {

    private static final Logger LOG = Logger.getLogger(NodeConfigProducer.class.getName());

    @Inject
    private Config config;

    private volatile String changedSettings = "";

    /** @throws ConfigurationException if a value is invalid */
    @Produces
    @Singleton
    public NodeConfig nodeConfig() {
        NodeConfigReader reader = new NodeConfigReader(
                property -> config.getOptionalValue(property, String.class).or(() -> blank(property)),
                Runtime.getRuntime().maxMemory(),
                NodeConfigProducer::isThere);
        NodeConfig read = reader.read();
        changedSettings = reader.changedSettings();
        MisspelledSettings.check(config.getPropertyNames(), reader.names()).forEach(LOG::warning);
        return read;
    }

    /** The settings that differ from their defaults, once the configuration has been produced. */
    public String changedSettings() {
        return changedSettings;
    }

    /** A property that is set to an empty value, which MicroProfile Config reports as not set. */
    private Optional<String> blank(String property) {
        return Optional.ofNullable(config.getConfigValue(property).getRawValue())
                .map(value -> "");
    }

    private static boolean isThere(String type) {
        try {
            Class.forName(type, false, NodeConfigProducer.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
