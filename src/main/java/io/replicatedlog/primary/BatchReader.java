package io.replicatedlog.primary;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Member;
import io.replicatedlog.storage.IdentityStore;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/** Makes the batches of replicate calls. {@link #complete} is guarded by the monitor of the {@link PrimaryLog}. */
record BatchReader(
        Log log, IdentityStore identity, URI url, Acknowledgements held, Commitment commitment, AckRounds rounds) {

    /**
     * The entries of a batch.
     *
     * @param previousEpoch the epoch of the entry before; empty if the log has lost that entry meanwhile
     */
    record Entries(long logStart, OptionalLong previousEpoch, Records records, UUID node) {}

    Entries read(ReplicationProgress.Call call) {
        long logStart = log.start();
        long from = Math.max(call.from(), logStart); // a secondary without the trimmed entries starts there
        return new Entries(
                logStart,
                from == 0 ? OptionalLong.of(0) : log.epochAt(from - 1),
                call.maxEntries() == 0 ? Records.empty(from) : log.read(from, call.maxEntries(), call.maxBytes()),
                identity.load().node());
    }

    /** @return {@code null} if the log has changed since the entries were read */
    Batch complete(Entries entries, PrimaryEpoch epoch, Member secondary) {
        if (entries.previousEpoch().isEmpty()) {
            return null;
        }
        boolean isTrusted = epoch.election().isTrusted();
        // Only a complete primary confirms refills; an established epoch makes it complete.
        long confirmedRefill = epoch.isEstablished() || isTrusted ? rounds.confirmedRefill(secondary, isTrusted) : 0;
        // A secondary that stopped following or was emptied receives the members again.
        boolean knowsMembers = epoch.hasStoredMembers(secondary) && held.counts(secondary);
        return new Batch(
                epoch.id(),
                entries.previousEpoch().getAsLong(),
                commitment.offset(),
                epoch.start(),
                log.end(),
                entries.logStart(),
                acknowledged(epoch),
                confirmedRefill,
                entries.node(),
                url,
                knowsMembers ? Optional.empty() : Optional.of(epoch.members()),
                identity.load().recordVersion(), // read after the records
                entries.records());
    }

    /**
     * By node id, the acknowledged offset, rounded down to a whole append, because a candidate truncates an incomplete
     * one.
     */
    private Map<UUID, Long> acknowledged(PrimaryEpoch epoch) {
        Map<UUID, Long> ends = new HashMap<>();
        epoch.nodes().forEach((member, node) -> ends.put(node, commitment.appendBoundaryAtOrBefore(held.of(member))));
        return ends;
    }
}
