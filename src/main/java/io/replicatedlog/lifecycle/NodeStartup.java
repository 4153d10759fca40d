package io.replicatedlog.lifecycle;

import static jakarta.interceptor.Interceptor.Priority.LIBRARY_BEFORE;
import static java.util.logging.Level.SEVERE;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.configuration.Loopback;
import io.replicatedlog.configuration.NodeConfigProducer;
import io.replicatedlog.configuration.ServerSettings;
import io.replicatedlog.dns.MemberLookups;
import io.replicatedlog.fatal.BrokenClasses;
import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.process.FileLimit;
import io.replicatedlog.process.ProductVersion;
import io.replicatedlog.settings.ConfigurationException;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.NodeUrl;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.wiring.ReplicationBean;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.Config;

/** Starts this node, or stops the server if the configuration is wrong. */
@ApplicationScoped
public class NodeStartup {

    private static final Logger LOG = Logger.getLogger(NodeStartup.class.getName());

    /** The exit status of a node that was configured wrongly, after EX_CONFIG of sysexits.h. */
    private static final int WRONG_CONFIGURATION = 78;

    /** The exit status of a node whose storage cannot be used, after EX_IOERR of sysexits.h. */
    private static final int UNUSABLE_STORAGE = 74;

    /** The exit status of a node that only a restart can repair, after EX_SOFTWARE of sysexits.h. */
    private static final int BROKEN_CLASS = 70;

    @Inject
    private Config settings;

    @Inject
    private Instance<NodeConfig> configured;

    @Inject
    private NodeConfigProducer producer;

    @Inject
    private ReplicationBean replication;

    @Inject
    private Instance<ReplicatedLogNode> node;

    @Inject
    private NodeStop stop;

    @Inject
    private NodeThreads threads;

    @Inject
    private MemberLookups lookups;

    void start(@Observes @Priority(LIBRARY_BEFORE) Startup startup) {
        try {
            start(StartChecks.checked(ServerSettings.of(settings), configured::get));
        } catch (RuntimeException e) {
            // The container wraps what a bean throws while it is made, each kind of bean in another way.
            Throwable cause = e;
            while (cause != null && !(cause instanceof ConfigurationException || cause instanceof StorageException)) {
                cause = cause.getCause();
            }
            if (cause == null) {
                throw e;
            }
            refuse(cause);
        }
    }

    private void start(NodeConfig config) {
        LOG.info("Node starts: Replicated Log " + ProductVersion.TEXT + " with " + producer.changedSettings());
        if (config.access().isLocalOnly()) {
            LOG.info("Only this machine can connect. To serve others, " + Loopback.REMEDY);
        } else if (!config.isAlone() && config.access().clusterSecret().isEmpty()) {
            LOG.warning("Calls between nodes are open to everybody: set replicatedlog.cluster-secret on every node");
        }
        if (config.access().tls() && !NodeUrl.isHttps(config.url())) {
            LOG.warning("Other nodes call this one without TLS, at " + config.url()
                    + ": finish the move, see docs/operate/security.md#move-a-running-log-to-tls");
        }
        int nodes = config.members().size();
        if (nodes > 0 && nodes % 2 == 0) {
            int lost = nodes - Quorum.majority(nodes);
            LOG.info(nodes + " nodes survive the loss of " + lost + ", as " + (nodes - 1)
                    + " would: an odd number is enough");
        }
        FileLimit.warning(config.bounds().maxConnections()).ifPresent(LOG::warning);
        if (!Boolean.parseBoolean(System.getenv("LIBERTY_DEV_MODE"))) { // where each save replaces class files
            BrokenClasses.whenFound(NodeStartup::exit);
        }
        ReplicatedLogNode assembled = node.get();
        // A node with APP_MODE=SECONDARY knows its cluster only from its data. The only member of a log may change its
        // URL.
        assembled
                .storage()
                .identity()
                .load()
                .members()
                .map(stored -> Stream.concat(stored.list().stream(), stored.learners().keySet().stream())
                        .map(Member::url)
                        .toList())
                .filter(urls -> urls.size() > 1)
                .ifPresent(urls -> Loopback.check(config, "A stored member's URL", urls));
        lookups.start(() -> otherMembers(assembled, config));
        replication.start();
        stop.register();
        reportReadiness(assembled);
        new IdleHeap().watch(threads);
        DirectBuffers.watch(threads);
    }

    /** The stored members with their learners, or the configured ones until this node has a list, and the other site. */
    private static List<URI> otherMembers(ReplicatedLogNode node, NodeConfig config) {
        Members members = node.storage().identity().load().members().orElseGet(() -> Members.of(config.members()));
        return Stream.concat(members.receivers(new Member(config.url())).stream(), config.sites().other().stream())
                .map(Member::url)
                .distinct()
                .toList();
    }

    private void reportReadiness(ReplicatedLogNode started) {
        ReadinessReport report = new ReadinessReport(
                started.readiness()::obstacle,
                () -> started.leadership().role().name().toLowerCase(Locale.ROOT) + ", members "
                        + started.storage()
                                .identity()
                                .load()
                                .members()
                                .map(Members::list)
                                .orElse(List.of()),
                Optional.ofNullable(System.getenv("READINESS_FILE")).map(Path::of));
        threads.every(ReadinessReport.PERIOD_MS, report::update);
    }

    /** Skips the graceful shutdown, which may need the broken class. To the other nodes, this is a crash. */
    private static void exit(LinkageError broken) {
        try {
            LOG.log(
                    SEVERE,
                    "Node stops, a class failed to load and only a restart repairs that: " + broken
                            + ". Check the limit of open files (ulimit -n), and that no program deletes the server's files",
                    broken);
        } finally {
            Runtime.getRuntime().halt(BROKEN_CLASS);
        }
    }

    /**
     * Ends the process at once, so that the reason is its last line: an orderly stop of the server writes many more. The node has
     * accepted no request yet.
     */
    private static void refuse(Throwable why) {
        boolean isConfiguration = why instanceof ConfigurationException;
        LOG.severe((isConfiguration
                        ? "Node stops, its configuration is wrong: "
                        : "Node stops, its storage cannot be used: ")
                + why.getMessage());
        Runtime.getRuntime().halt(isConfiguration ? WRONG_CONFIGURATION : UNUSABLE_STORAGE);
    }
}
