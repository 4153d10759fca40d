package io.replicatedlog.configuration;

import io.replicatedlog.identity.Member;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.Settings;
import java.net.URI;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps a node on its own machine while {@code CLIENT_AUTHENTICATION} is unset. Names are never looked up: a web page can point its own name
 * at this machine, and Debian maps a machine's public name to loopback.
 */
public final class Loopback {

    /** The two ways to serve other machines. */
    public static final String REMEDY =
            "set CLIENT_AUTHENTICATION=jwt to require tokens, or CLIENT_AUTHENTICATION=off to let everyone on the network read and erase";

    private static final Pattern HOST = Pattern.compile(
            "([a-z0-9-]+\\.)?localhost\\.?|127(\\.\\d{1,3}){3}|\\[?(:|(0{1,4}:){6}0{1,4}):0{0,3}1]?",
            Pattern.CASE_INSENSITIVE);

    private Loopback() {}

    /** @param host a name or an address, without a port */
    public static boolean isHost(String host) {
        return HOST.matcher(host).matches();
    }

    /** @throws ConfigurationException if a node without client authentication would listen, or be called, at another address */
    public static void check(Settings settings, NodeConfig config) {
        settings.get("HTTP_HOST")
                .map(String::strip)
                .filter(host -> config.access().isLocalOnly() && !isHost(host))
                .ifPresent(host -> {
                    throw refusal("HTTP_HOST", host);
                });
        check(config, "replicatedlog.advertised-url", List.of(config.url()));
        check(config, "A member's URL", config.members());
        check(
                config,
                "replicatedlog.other-site",
                config.sites().other().stream().map(Member::url).toList());
    }

    /**
     * @param what names the URLs in the message
     * @throws ConfigurationException if the node is for its own machine only, and one of the URLs is not
     */
    public static void check(NodeConfig config, String what, Collection<URI> urls) {
        for (URI url : urls) {
            if (config.access().isLocalOnly() && !isHost(url.getHost())) {
                throw refusal(what, url.toString());
            }
        }
    }

    private static ConfigurationException refusal(String what, String value) {
        return new ConfigurationException(what, value, "only localhost or a loopback address, unless you " + REMEDY);
    }
}
