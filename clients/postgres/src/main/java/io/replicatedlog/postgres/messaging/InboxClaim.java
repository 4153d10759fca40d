package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.postgres.messaging.InboxTable.Expected;
import io.replicatedlog.postgres.messaging.InboxTable.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;

/**
 * Records events for one owner, and notices when the database loses any of them.
 *
 * <p>A failover to a lagging standby can lose commits but keep the last checkpoint. So the claim remembers the keys since that checkpoint,
 * and the next one requires them all. Each event also requires its predecessors, so that it never overtakes a lost one.
 *
 * <p>Thread-safe: the monitor guards the keys and the serial number, and is free during statements.
 */
final class InboxClaim implements CheckpointStore.Claim {

    /** The lane of entries that all later ones follow. It is not a valid stream name. */
    private static final String COMMON_LANE = "*";

    private final InboxTable table;
    private final int lockKey;
    private final int claim;
    private final boolean isParallel;

    private final Set<UUID> sinceCheckpoint = new HashSet<>();
    private final Map<String, UUID> lastByLane = new HashMap<>();
    private final UnconfirmedCommits commits = new UnconfirmedCommits();

    /** The serial number of the last checkpoint that is known to be stored. */
    private long storedSerial;

    /** Belongs to the thread that stores checkpoints. */
    private long sentSerial;

    private volatile boolean isLost;

    InboxClaim(InboxTable table, int lockKey, int claim, boolean isParallel) {
        this.table = table;
        this.lockKey = lockKey;
        this.claim = claim;
        this.isParallel = isParallel;
    }

    @Override
    public Delivery admit(Delivery entry) {
        return new ClaimedDelivery(entry, this);
    }

    /** @return the id of the transaction; empty if the row exists, or the database lacks this claim or the event's predecessors */
    OptionalLong record(Connection connection, Delivery entry, Row row) {
        return isLost ? OptionalLong.empty() : table.insert(connection, row, expectedBefore(entry));
    }

    void committing(UUID key) {
        commits.attempt(key);
    }

    private synchronized Expected expectedBefore(Delivery entry) {
        Set<UUID> keys = new HashSet<>();
        for (String lane : List.of(entry.stream(), COMMON_LANE)) {
            Optional.ofNullable(lastByLane.get(lane)).ifPresent(keys::add);
        }
        return new Expected(lockKey, claim, storedSerial, keys);
    }

    synchronized void committed(Delivery entry, UUID key) {
        sinceCheckpoint.add(key);
        if (commits.confirm(key)) { // an older row says nothing about the commits since
            lastByLane.put(isParallel && !entry.erasure() ? entry.stream() : COMMON_LANE, key);
        }
    }

    private synchronized Expected expectedOfAll() {
        return new Expected(lockKey, claim, storedSerial, Set.copyOf(sinceCheckpoint));
    }

    @Override
    public void store(String checkpoint) {
        Expected expected = expectedOfAll();
        sentSerial++;
        if (table.store(expected, sentSerial, checkpoint)) {
            stored(expected.keys());
        } else {
            lose();
        }
    }

    private synchronized void stored(Set<UUID> keys) {
        storedSerial = sentSerial;
        sinceCheckpoint.removeAll(keys);
        lastByLane.values().removeIf(keys::contains);
    }

    @Override
    public void verify() {
        if (table.holds(expectedOfAll())) {
            table.endRivals(claim);
        } else {
            lose();
        }
    }

    @Override
    public void noteLost(CheckpointStore.EntryMark after) {
        try {
            table.lost().addAfter(after, claim);
        } catch (SQLException e) {
            throw table.unavailable(e);
        }
    }

    void lose() {
        table.noteLostWork();
        isLost = true;
    }

    @Override
    public boolean isLost() {
        return isLost;
    }
}
