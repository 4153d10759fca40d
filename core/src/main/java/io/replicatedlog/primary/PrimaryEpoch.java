package io.replicatedlog.primary;

import io.replicatedlog.heartbeat.Quorum;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.Member;
import io.replicatedlog.identity.Members;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.tracing.TracedAppends;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * An epoch in which this node is the primary: its members, and what the other nodes have reported in it.
 *
 * <p>Guarded by the monitor of the {@link PrimaryLog} that owns it. {@link #members} and {@link #isEstablished} may be
 * read without.
 */
final class PrimaryEpoch {

    private final ElectionResult election;
    private final Member self;
    private final long start;
    private final long incarnation;

    /** By receiver, the version of the member list that it has stored. */
    private final Map<Member, Members.Version> stored = new HashMap<>();

    /** The node id of each receiver that has sent an acknowledgement. */
    private final Map<Member, UUID> nodes = new HashMap<>();

    private final TracedAppends traced = new TracedAppends();

    private volatile Members members;
    private volatile boolean isEstablished;

    /**
     * @param start the end of the log when the epoch started
     * @param incarnation of the storage in which the epoch started
     */
    PrimaryEpoch(ElectionResult election, Member self, long start, long incarnation) {
        this.election = election;
        this.self = self;
        this.start = start;
        this.incarnation = incarnation;
        this.members = election.members();
    }

    Epoch id() {
        return election.currentEpoch();
    }

    ElectionResult election() {
        return election;
    }

    long start() {
        return start;
    }

    long incarnation() {
        return incarnation;
    }

    boolean isEstablished() {
        return isEstablished;
    }

    void establish() {
        isEstablished = true;
    }

    Members members() {
        return members;
    }

    /** The members without this node. */
    List<Member> others() {
        return members.without(self);
    }

    void change(Members next) {
        members = next;
        nodes.keySet().retainAll(next.receivers(self));
    }

    void acknowledged(Member receiver, Acknowledgement answer) {
        answer.members().ifPresent(version -> stored.put(receiver, version));
        nodes.put(receiver, answer.node());
    }

    /** The ids of the nodes that have sent an acknowledgement. */
    Map<Member, UUID> nodes() {
        return Collections.unmodifiableMap(nodes);
    }

    /** Returns whether a receiver has stored the present list of members. */
    boolean hasStoredMembers(Member receiver) {
        return members.version().equals(stored.get(receiver));
    }

    /** Returns whether a majority of the members has stored the present list. */
    boolean isInstalled() {
        return 1 + others().stream().filter(this::hasStoredMembers).count()
                >= Quorum.majority(members.list().size());
    }

    /** The traces of appends whose entries are being sent. */
    TracedAppends traced() {
        return traced;
    }
}
