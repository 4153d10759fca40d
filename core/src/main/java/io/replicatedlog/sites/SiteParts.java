package io.replicatedlog.sites;

import io.replicatedlog.aging.MeasuredAges;
import io.replicatedlog.election.Leadership;
import io.replicatedlog.election.LinearizableReads;
import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Sites;
import io.replicatedlog.log.Log;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.policy.RulesWriter;
import io.replicatedlog.primary.PrimaryLog;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.runtime.ReadOnlyMode;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.storage.Storage;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.Scheduler;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The parts of a node that the classes of this package use.
 *
 * @param periodMs between two calls to a node of the other site; all other times here are multiples of it
 * @param moved run when readers may see more entries
 */
public record SiteParts(
        Member self,
        Sites sites,
        Storage storage,
        Replica replica,
        PrimaryLog primaryLog,
        Leadership leadership,
        LinearizableReads reads,
        ShownRecords shown,
        NamedStreams streams,
        MeasuredAges ages,
        RulesWriter rules,
        MemberRules members,
        Liveness liveness,
        ReadOnlyMode readOnlyMode,
        Function<Member, Peer> peers,
        Runnable moved,
        Environment environment,
        long periodMs,
        int maxBatchBytes) {

    /**
     * @param calls may wait for other nodes
     * @param disk may wait for the disk
     * @param logIds draws the id of a fork
     */
    public record Environment(Executor calls, Executor disk, Scheduler scheduler, Clock clock, Supplier<UUID> logIds) {}

    Identity identity() {
        return storage.identity().load();
    }

    Log log() {
        return storage.log();
    }

    boolean isStandby() {
        return sites.isStandby(identity());
    }

    /** The end of the committed entries that this node has forced. May read the disk. */
    long committedEnd() {
        return shown.readers().end(ReadLevel.COMMITTED);
    }

    long nowMs() {
        return environment.clock().nowMs();
    }
}
