package io.replicatedlog.wiring;

import io.replicatedlog.ReplicatedLogNode;
import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.configuration.ServerSettings;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.heartbeat.Heartbeats;
import io.replicatedlog.heartbeat.NodeIds;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Log;
import io.replicatedlog.primary.AppendIntake;
import io.replicatedlog.primary.Confirmations;
import io.replicatedlog.primary.PendingAppends;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.primary.Replication;
import io.replicatedlog.reading.CommittedOffset;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.reading.Subscriptions;
import io.replicatedlog.reading.WaitingReaders;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.sites.Site;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.tls.CertificateWatch;
import io.replicatedlog.tls.TlsStores;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.Optional;
import org.eclipse.microprofile.config.Config;

/** Lets other beans inject the parts of the node. */
@ApplicationScoped
class NodeParts {

    @Inject
    private ReplicatedLogNode node;

    @Inject
    private NodeConfig config;

    @Inject
    private NodeThreads threads;

    @Produces
    @Singleton
    Storage storage() {
        return node.storage();
    }

    @Produces
    @Singleton
    Log log() {
        return node.storage().log();
    }

    @Produces
    @Singleton
    IdentityStore identity() {
        return node.storage().identity();
    }

    @Produces
    @Singleton
    CommittedOffset committed() {
        return node.storage().committed();
    }

    @Produces
    @Singleton
    MeasuredAges ages() {
        return node.ages();
    }

    @Produces
    @Singleton
    PrimaryLog primaryLog() {
        return node.primaryLog();
    }

    @Produces
    @Singleton
    PendingAppends pending() {
        return node.pending();
    }

    @Produces
    @Singleton
    Replication replication() {
        return node.replication();
    }

    @Produces
    @Singleton
    NodeIds ids() {
        return node.ids();
    }

    @Produces
    @Singleton
    Heartbeats heartbeats() {
        return node.heartbeats();
    }

    @Produces
    @Singleton
    Replica replica() {
        return node.replica();
    }

    @Produces
    @Singleton
    Leadership leadership() {
        return node.leadership();
    }

    @Produces
    @Singleton
    LinearizableReads reads() {
        return node.linearizableReads();
    }

    @Produces
    @Singleton
    Site site() {
        return node.site();
    }

    @Produces
    @Singleton
    NamedStreams streams() {
        return node.streams();
    }

    @Produces
    @Singleton
    AppendIntake intake() {
        return node.intake();
    }

    @Produces
    @Singleton
    Confirmations confirmations() {
        return node.intake().confirmations();
    }

    @Produces
    @Singleton
    ShownRecords shown() {
        return node.shown();
    }

    @Produces
    @Singleton
    WaitingReaders readers() {
        return node.readers();
    }

    @Produces
    @Singleton
    Subscriptions subscriptions() {
        return new Subscriptions(config.bounds().maxSubscribers());
    }

    @Produces
    @Singleton
    CertificateWatch certificate(Config settings) {
        CertificateWatch watch = new CertificateWatch(
                new TlsStores(ServerSettings.of(settings))::certificateEnds,
                Optional.of(config.url()).filter(url -> !config.isAlone()),
                Instant::now);
        if (config.access().tls()) {
            watch.check();
            threads.every(CertificateWatch.PERIOD_MS, watch::check);
        }
        return watch;
    }
}
