package io.replicatedlog.lifecycle;

import io.replicatedlog.access.Revocations;
import io.replicatedlog.access.TokenSettings;
import io.replicatedlog.configuration.AccessFiles;
import io.replicatedlog.configuration.Loopback;
import io.replicatedlog.configuration.Ports;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.Settings;
import io.replicatedlog.tls.TlsStores;
import java.util.function.Supplier;

/** Checks the files and ports that settings name, before the node opens its log or calls other nodes. */
public final class StartChecks {

    /** Set once the ports are checked. If the application starts again in the same process, the server itself has them. */
    private static final String HAS_PORTS = "io.replicatedlog.ports-checked";

    private StartChecks() {}

    /**
     * @param reader reads the configuration, which depends on files that are checked first
     * @throws ConfigurationException if the node would run unprotected or unreachable
     */
    public static NodeConfig checked(Settings settings, Supplier<NodeConfig> reader) {
        AccessFiles.checkVariables(settings);
        NodeConfig config = reader.get();
        Loopback.check(settings, config);
        if (config.access().clientAuthentication()) {
            TokenSettings.check(settings);
            config.access().revokedFile().ifPresent(Revocations::read);
        }
        if (config.access().tls()) {
            new TlsStores(settings).check();
        }
        if (System.setProperty(HAS_PORTS, "true") == null) {
            Ports.check(settings, config.access().tls());
        }
        return config;
    }
}
