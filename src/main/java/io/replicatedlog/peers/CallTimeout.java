package io.replicatedlog.peers;

import java.util.Set;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.config.spi.ConfigSource;

/**
 * The value of {@code @Timeout} on the REST clients, from {@code REQUEST_TIMEOUT_MILLISECONDS}. The platform reads it before the node
 * checks its configuration, so an invalid value counts as not set here: the node then reports it in its own words.
 */
public final class CallTimeout implements ConfigSource {

    private static final Pattern NAME = Pattern.compile("io\\.replicatedlog\\.[^/]+Client/[^/]+/Timeout/value");
    private static final Pattern VALID = Pattern.compile("\\d{1,6}");

    @Override
    public String getValue(String name) {
        if (!isTimeout(name)) {
            return null;
        }
        return ConfigProvider.getConfig()
                .getOptionalValue("REQUEST_TIMEOUT_MILLISECONDS", String.class)
                .map(String::strip)
                .filter(value -> VALID.matcher(value).matches())
                .orElse("2000");
    }

    /** Returns whether MicroProfile Fault Tolerance asks by this name for the time-out of a call to another node. */
    public static boolean isTimeout(String name) {
        return NAME.matcher(name).matches();
    }

    @Override
    public Set<String> getPropertyNames() {
        return Set.of();
    }

    @Override
    public String getName() {
        return "time-outs of calls to other nodes";
    }
}
