package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore;
import io.replicatedlog.client.consumer.Delivery;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.messaging.InboxTable.Proof;
import io.replicatedlog.postgres.messaging.InboxTable.Row;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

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

    /** Records an event and runs its handler in one transaction, unless the event is a duplicate. */
    void handleOnce(Delivery entry, Row row, Transactions transactions, Transactions.Work handler) throws Exception {
        AtomicReference<Optional<UUID>> duplicate = new AtomicReference<>();
        try {
            transactions.run(() -> {
                duplicate.set(transactions.join(connection -> record(connection, entry, row)));
                if (duplicate.get().isEmpty()) {
                    handler.run();
                    if (table.hasLostWork()) {
                        requireOpen(transactions, row);
                    }
                    commits.attempt(row.key());
                }
            });
        } catch (Exception e) {
            throw duplicate.get() == null ? beforeHandler(e) : e;
        }
        committed(entry, duplicate.get().orElse(row.key()), commits.confirm(row.key()));
    }

    /** The event cannot be the cause, so it must not become a dead letter. */
    private HandlerUnavailableException beforeHandler(Exception failure) {
        if (failure instanceof HandlerUnavailableException known) {
            return known;
        }
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(20)
                .filter(SQLException.class::isInstance)
                .findFirst()
                .map(cause -> table.unavailable((SQLException) cause))
                .orElseGet(() ->
                        new HandlerUnavailableException("the inbox cannot begin a transaction: " + failure, failure));
    }

    /** @return the key of the existing row if the event is a duplicate */
    private Optional<UUID> record(Connection connection, Delivery entry, Row row) throws SQLException {
        // The dead letter of a trimmed entry is retried from a copy, which has another timestamp.
        Optional<UUID> original =
                row.isWithoutId() && entry.generation() < 0 ? table.keyAt(connection, row.offset()) : Optional.empty();
        if (original.isPresent() || !isLost && table.insert(connection, row, proofBefore(entry))) {
            return original;
        }
        if (table.contains(connection, row.key())) {
            return Optional.of(row.key());
        }
        lose();
        throw new HandlerUnavailableException("the database was restored, or another instance has taken over");
    }

    /**
     * PostgreSQL silently turns the commit of a failed transaction into a rollback. That looks like a restore, and would repeat forever.
     * The check costs a round trip, so it begins after the first loss.
     */
    private void requireOpen(Transactions transactions, Row row) throws SQLException {
        String rule =
                "The handler returned although its transaction was rolled back. Let SQL errors propagate, or use a savepoint";
        try {
            if (!transactions.join(connection -> table.contains(connection, row.key()))) {
                throw new IllegalStateException(rule);
            }
        } catch (SQLException e) {
            if ("25P02".equals(e.getSQLState())) {
                throw new IllegalStateException(rule, e);
            }
            throw e;
        }
    }

    private synchronized Proof proofBefore(Delivery entry) {
        Set<UUID> keys = new HashSet<>();
        for (String lane : List.of(entry.stream(), COMMON_LANE)) {
            Optional.ofNullable(lastByLane.get(lane)).ifPresent(keys::add);
        }
        return new Proof(lockKey, claim, storedSerial, keys);
    }

    private synchronized void committed(Delivery entry, UUID key, boolean isNew) {
        sinceCheckpoint.add(key);
        if (isNew) { // an older row says nothing about the commits since
            lastByLane.put(isParallel && !entry.erasure() ? entry.stream() : COMMON_LANE, key);
        }
    }

    private synchronized Proof proofOfAll() {
        return new Proof(lockKey, claim, storedSerial, Set.copyOf(sinceCheckpoint));
    }

    @Override
    public void store(String checkpoint) {
        Proof proof = proofOfAll();
        sentSerial++;
        if (table.store(proof, sentSerial, checkpoint)) {
            stored(proof.keys());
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
        if (table.holds(proofOfAll())) {
            table.endRivals(claim);
        } else {
            lose();
        }
    }

    private void lose() {
        table.noteLostWork();
        isLost = true;
    }

    @Override
    public boolean isLost() {
        return isLost;
    }
}
