package io.replicatedlog.dns;

import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Looks up the other members once a second, whether or not this node calls them: a secondary needs their addresses only in a
 * failover, when DNS may be down. Thread-safe.
 */
@ApplicationScoped
public class MemberLookups {

    private static final Logger LOG = Logger.getLogger(MemberLookups.class.getName());

    private static final long PERIOD_MS = 1_000;

    @Inject
    private NodeThreads threads;

    private MemberAddresses addresses;
    private volatile Optional<JdkResolver> installed = Optional.empty();

    @PostConstruct
    void open() {
        addresses = new MemberAddresses(threads.lookups(), Clock.SYSTEM);
    }

    /**
     * Starts the lookups; called once, before the first call to a member.
     *
     * @param others the current URLs of the other members; must not block
     */
    public void start(Supplier<List<URI>> others) {
        try {
            JdkResolver resolver = new JdkResolver();
            resolver.install(addresses::of);
            installed = Optional.of(resolver);
            Runnable refresh = () -> addresses.refresh(others.get(), resolver);
            refresh.run();
            threads.every(PERIOD_MS, refresh);
        } catch (ReflectiveOperationException e) {
            LOG.warning("Cannot keep the addresses of members on this version of Java;"
                    + " calls between nodes need a working DNS (" + e + ")");
        }
    }

    public MemberAddresses addresses() {
        return addresses;
    }

    @PreDestroy
    void stop() {
        installed.ifPresent(JdkResolver::uninstall);
    }
}
