package io.replicatedlog.configuration;

import io.replicatedlog.settings.Settings;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Reads {@link Settings} from MicroProfile Config. */
public final class ServerSettings {

    private ServerSettings() {}

    /** Only paths may refer to variables of the server: a password is used as it is. */
    public static Settings of(Config config) {
        return name -> name.endsWith("PASSWORD")
                ? Optional.ofNullable(config.getConfigValue(name).getRawValue())
                : config.getOptionalValue(name, String.class);
    }
}
