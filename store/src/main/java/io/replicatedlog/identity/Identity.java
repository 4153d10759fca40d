package io.replicatedlog.identity;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.RecordFormat;
import java.net.URI;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The persistent state of a node beside its log: its vote, the epoch that it follows, and the members. Immutable;
 * changed only by {@link IdentityStore#update}.
 *
 * @param node id of this storage, drawn when it was created
 * @param vote the node's last vote; empty before the first
 * @param currentEpoch the last epoch that the node followed, or started as the primary; empty if there was none
 * @param primary the URL of the primary of that epoch
 * @param committed everything below was known to be committed when this was stored
 * @param matched the last epoch whose log this log has matched up to the start of that epoch, with no entry of an
 *     earlier epoch after it; 0 for none
 * @param isComplete whether the log holds everything that the node has ever acknowledged. A new node is complete only
 *     in a log that has had the node as a member since it was created: otherwise it may be an old node that has lost
 *     its storage
 * @param members of that log; empty until a primary has sent them
 * @param recordVersion the version of records that this storage may have; never falls
 * @param lineage of that log; after a restore, of the log that this node will start
 */
public record Identity(
        UUID node,
        Optional<Vote> vote,
        Optional<Epoch> currentEpoch,
        Optional<URI> primary,
        long committed,
        long matched,
        boolean isComplete,
        Optional<Members> members,
        int recordVersion,
        Lineage lineage) {

    /** The matched epoch of a log that is {@link #whole}. */
    private static final long BEFORE_EPOCHS = 1;

    /** Creates an identity whose log has no ancestors. */
    public Identity(
            UUID node,
            Optional<Vote> vote,
            Optional<Epoch> currentEpoch,
            Optional<URI> primary,
            long committed,
            long matched,
            boolean isComplete,
            Optional<Members> members,
            int recordVersion) {
        this(node, vote, currentEpoch, primary, committed, matched, isComplete, members, recordVersion, Lineage.NONE);
    }

    /** The identity of a new storage. */
    public static Identity create(UUID node) {
        return new Identity(
                node, Optional.empty(), Optional.empty(), Optional.empty(), 0, 0, false, Optional.empty(), 1);
    }

    /**
     * The identity after a restore: a new log starts with the restored entries.
     *
     * @param end of the entries
     * @param lastEpoch of the entries; every epoch of the new log is higher
     */
    public static Identity restored(UUID node, long end, long lastEpoch) {
        return create(node).voted(new Vote(lastEpoch, node)).committed(end);
    }

    /** The identity after a restore for a standby site, which keeps the id of the log. */
    public static Identity standby(UUID node, long end, Epoch last) {
        return create(node)
                .following(last, Optional.empty(), Optional.empty(), Optional.of(Members.UNHEARD_OF))
                .committed(end);
    }

    public Optional<UUID> logId() {
        return currentEpoch.map(Epoch::logId);
    }

    /** The id of the oldest ancestor, or else of the log. A takeover does not change it, so derived data outlasts that. */
    public Optional<UUID> firstLogId() {
        return logId().map(own ->
                lineage.isEmpty() ? own : lineage.forks().getFirst().logId());
    }

    /** As {@link Members#turn}. */
    public int turn() {
        return members.map(Members::turn).orElse(0);
    }

    /** The highest epoch that the node has voted in, followed or started; 0 for none. */
    public long epoch() {
        return Math.max(
                vote.map(Vote::epoch).orElse(0L),
                currentEpoch.map(Epoch::number).orElse(0L));
    }

    /** Returns whether the node's last epoch is of this log. */
    public boolean isOf(UUID log) {
        return currentEpoch.filter(followed -> followed.logId().equals(log)).isPresent();
    }

    /** Returns whether this is the node's last epoch. */
    public boolean isOf(Epoch other) {
        return currentEpoch.equals(Optional.of(other));
    }

    /** The newer of this node's and another node's member list; empty if neither knows one. */
    public Optional<Members> newest(Optional<Members> others) {
        return Stream.concat(members.stream(), others.stream()).max(Comparator.comparing(Members::version));
    }

    /** Returns whether this node is the primary of its last epoch. */
    public boolean leads() {
        return currentEpoch.isPresent()
                && vote.equals(Optional.of(new Vote(currentEpoch.get().number(), node)));
    }

    /**
     * Returns whether the log has one member, no learner, and this storage is that of the member. Only that member can
     * change such a list, so there is no newer one. A node that was removed may know the same list.
     */
    public boolean isSoleMember() {
        return members.filter(list -> list.list().size() == 1 && list.learners().isEmpty())
                .filter(list -> leads() || list.withId(node).isPresent())
                .isPresent();
    }

    /** Returns whether the node has voted for another candidate in this epoch. */
    public boolean hasVotedForAnother(long epoch, UUID candidate) {
        return vote.filter(given -> given.epoch() == epoch && !given.candidate().equals(candidate))
                .isPresent();
    }

    public Identity voted(Vote given) {
        return new Identity(
                node,
                Optional.of(given),
                currentEpoch,
                primary,
                committed,
                matched,
                isComplete,
                members,
                recordVersion,
                lineage);
    }

    /** Marks that the log may lack acknowledged entries. */
    public Identity incomplete() {
        return new Identity(
                node, vote, currentEpoch, primary, committed, matched, false, members, recordVersion, lineage);
    }

    /** Marks that the log holds all acknowledged entries again. */
    public Identity complete() {
        return new Identity(
                node, vote, currentEpoch, primary, committed, matched, true, members, recordVersion, lineage);
    }

    /** Raises the version of records; a lower one changes nothing. */
    public Identity withRecords(int version) {
        int highest = Math.max(recordVersion, version);
        return new Identity(
                node, vote, currentEpoch, primary, committed, matched, isComplete, members, highest, lineage);
    }

    /** Sets the ancestors of the log. The file of an identity with ancestors stands for the newest version of records. */
    public Identity descending(Lineage ancestors) {
        int version = ancestors.isEmpty() ? recordVersion : RecordFormat.VERSION;
        return new Identity(
                node, vote, currentEpoch, primary, committed, matched, isComplete, members, version, ancestors);
    }

    /** Raises the committed offset; a lower one changes nothing. */
    public Identity committed(long more) {
        return new Identity(
                node,
                vote,
                currentEpoch,
                primary,
                Math.max(committed, more),
                matched,
                isComplete,
                members,
                recordVersion,
                lineage);
    }

    /**
     * Marks that the log matches that of the present epoch up to the epoch's start, with no entry of an earlier epoch
     * after it.
     */
    public Identity matchedEpoch() {
        long epoch = currentEpoch.orElseThrow().number();
        return new Identity(
                node, vote, currentEpoch, primary, committed, epoch, isComplete, members, recordVersion, lineage);
    }

    /**
     * Follows this epoch, and stores the vote for its primary, so that no other node can be the primary of this epoch. If the log is another one, the committed offset, matched epoch and members of the old log are
     * dropped.
     *
     * @param by the primary's node id; empty if not given
     * @param url of the primary; empty if not given
     * @param told the members of that log; empty if not given
     */
    public Identity following(Epoch next, Optional<UUID> by, Optional<URI> url, Optional<Members> told) {
        boolean isSameLog = isOf(next.logId());
        Optional<Vote> kept =
                by.filter(primary -> next.number() >= epoch()).map(primary -> new Vote(next.number(), primary));
        Optional<Members> known = isSameLog ? newest(told) : told;
        return new Identity(
                node,
                kept.or(() -> vote),
                Optional.of(next),
                url,
                isSameLog ? committed : 0,
                isSameLog ? matched : 0,
                isSameLog ? isComplete : known.filter(list -> list.lists(node)).isPresent(),
                known,
                recordVersion,
                isSameLog ? lineage : Lineage.NONE);
    }

    /** Replaces the members, after this node has changed them as the primary. */
    public Identity changed(Members next) {
        return new Identity(
                node,
                vote,
                currentEpoch,
                primary,
                committed,
                matched,
                isComplete,
                Optional.of(next),
                recordVersion,
                lineage);
    }

    /** Starts this epoch with this node as the primary; the epoch is not established yet. */
    public Identity leading(Epoch next, URI url, Members list) {
        Identity led = following(next, Optional.of(node), Optional.of(url), Optional.of(list))
                .matchedEpoch();
        return currentEpoch.isEmpty() ? led.descending(lineage) : led; // a restored log gets its id now
    }

    /**
     * Enters a later turn, or a log with the same entries. The higher epoch ends every election and replication that this node was part of.
     * Epochs of different turns do not compare, so the log has matched none.
     *
     * @param isStandby whether the list is of another site. Such a node is complete once it has caught up
     */
    public Identity turned(UUID log, Lineage ancestors, Members list, boolean isStandby) {
        boolean hasFinishedCopy = isComplete && (matched > 0 || primary.isEmpty());
        return new Identity(
                node,
                vote,
                Optional.of(new Epoch(log, epoch() + 1)),
                Optional.empty(),
                committed,
                0,
                isStandby ? hasFinishedCopy : list.lists(node),
                Optional.of(list),
                RecordFormat.VERSION,
                ancestors);
    }

    /** Marks that the log has every entry of the earlier turns. It can win an election now, but any epoch of this turn outranks it. */
    public Identity whole() {
        return new Identity(
                node,
                vote,
                currentEpoch,
                primary,
                committed,
                Math.max(matched, BEFORE_EPOCHS),
                isComplete,
                members,
                recordVersion,
                lineage);
    }

    /** Returns whether this node has matched an epoch in its turn, and so may have entries of that turn. */
    public boolean hasMatchedInTurn() {
        return matched > (turn() > 0 ? BEFORE_EPOCHS : 0);
    }

    /** Prepares for committed records of another site, above whose epochs this node must stand in an election. */
    public Identity copying(long lastEpoch, int version) {
        Optional<Epoch> last = lastEpoch > epoch() ? logId().map(log -> new Epoch(log, lastEpoch)) : currentEpoch;
        return new Identity(node, vote, last, primary, committed, matched, isComplete, members, recordVersion, lineage)
                .withRecords(version);
    }

    /** Prepares for the removal of committed entries from an offset on. */
    public Identity rewound(long end) {
        return new Identity(
                node,
                vote,
                currentEpoch,
                primary,
                Math.min(committed, end),
                matched,
                false,
                members,
                recordVersion,
                lineage);
    }

    /** Follows this epoch with a log that was emptied on purpose. The node has acknowledged nothing in it yet. */
    public Identity emptied(Epoch next) {
        return new Identity(node, vote, Optional.of(next), Optional.empty(), 0, 0, true, members, recordVersion);
    }

    /**
     * Starts as a new storage, after the log was emptied on purpose. The node then follows the first primary that
     * calls.
     */
    public Identity emptied(UUID fresh) {
        return create(fresh);
    }

    /**
     * The position of this node's log.
     *
     * @param others the state of the other nodes, as reported by the primary
     */
    public LogPosition position(Log log, Optional<Holdings> others) {
        long end = log.durable();
        long known = Math.max(committed, log.start()); // only committed entries are trimmed
        return new LogPosition(
                node, epoch(), currentEpoch, matched, end, log.epochBefore(end), known, isComplete, others, lineage);
    }
}
