package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.consumer.CheckpointStore;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The statements of one consumer instance on the inbox's tables. Thread-safe. */
final class InboxTable implements CheckpointStore {

    private static final int FORMAT = 1;
    private static final SecureRandom CLAIMS = new SecureRandom();

    /** Selects the consumer's state if a {@link Proof} holds. */
    private static final String PROVEN = """
            s.consumer = ? AND s.claim = ? AND s.serial >= ?
            AND (SELECT count(*) FROM ${table} i WHERE i.event_key = ANY (?::text[]::uuid[]) AND i.consumer = s.consumer) = ?""";

    /** The same check for at most two keys. The advisory lock blocks nobody: it labels the transaction for {@link #endRivals}. */
    private static final String RECORD = """
            INSERT INTO ${table} (event_key, log_offset, log_time, without_id, consumer)
            SELECT ?, ?, ?, ?, consumer FROM ${table_state} s
            WHERE s.consumer = ? AND s.claim = ? AND s.serial >= ? %s AND pg_try_advisory_xact_lock_shared(?, ?)
            ON CONFLICT DO NOTHING""";

    private static final String HAS_KEY =
            " AND (SELECT true FROM ${table} i WHERE i.event_key = ? AND i.consumer = s.consumer)";

    private final DataSource pool;
    private final Schema schema;
    private final String consumer;
    private final boolean isParallel;

    /** {@link #RECORD} for each number of keys. */
    private final List<String> recordSql;

    /** Set until the tables are known to exist, if the inbox is to create them. */
    private volatile boolean mustCreate;

    private volatile boolean hasLostWork;

    /** Holds if the claim is the current one, and the database contains its checkpoint and these keys. */
    record Proof(int lockKey, int claim, long serial, Set<UUID> keys) {}

    /** The row for one event. */
    record Row(UUID key, long offset, long timestamp, boolean isWithoutId) {}

    InboxTable(DataSource pool, Schema schema, String consumer, boolean isParallel, boolean creates) {
        this.pool = pool;
        this.schema = schema;
        this.consumer = consumer;
        this.isParallel = isParallel;
        this.mustCreate = creates;
        this.recordSql = Stream.of(0, 1, 2)
                .map(keys -> schema.sql(RECORD.formatted(HAS_KEY.repeat(keys))))
                .toList();
    }

    static void create(DataSource pool, Schema schema) {
        try (Database database = new Database(pool)) {
            schema.create(database);
        } catch (SQLException e) {
            throw TableFailures.of("inbox", schema, e);
        } catch (OperatorNeededException e) {
            throw new HandlerUnavailableException(e.getMessage(), e);
        }
    }

    @Override
    public Optional<String> read() {
        if (mustCreate) {
            create(pool, schema);
            mustCreate = false;
        }
        return first(
                "SELECT checkpoint, format FROM ${table_state} WHERE consumer = ?",
                row -> {
                    if (row.getInt(2) > FORMAT) {
                        throw new HandlerUnavailableException(
                                "the inbox has the format " + row.getInt(2) + "; use the release that wrote it");
                    }
                    return row.getString(1);
                },
                consumer);
    }

    @Override
    public Optional<Claim> claim(Optional<String> expected, String checkpoint) {
        int claim = CLAIMS.nextInt(Integer.MAX_VALUE);
        Optional<Integer> lockKey = expected.isPresent()
                ? first(
                        "UPDATE ${table_state} SET claim = ?, serial = 0, checkpoint = ?::jsonb WHERE consumer = ? AND checkpoint = ?::jsonb RETURNING lock_key",
                        row -> row.getInt(1),
                        claim,
                        checkpoint,
                        consumer,
                        expected.get())
                : first(
                        "INSERT INTO ${table_state} (claim, checkpoint, consumer) VALUES (?, ?::jsonb, ?) ON CONFLICT DO NOTHING RETURNING lock_key",
                        row -> row.getInt(1),
                        claim,
                        checkpoint,
                        consumer);
        endRivals(claim);
        return lockKey.map(key -> new InboxClaim(this, key, claim, isParallel));
    }

    /** A paused predecessor's open transaction would block its event for as long as the pause lasts. Only the login role may end it. */
    void endRivals(int claim) {
        first("""
                SELECT CASE WHEN set_config('role', 'none', true) IS NOT NULL THEN pg_terminate_backend(l.pid) END
                FROM ${table_state} s, pg_locks l JOIN pg_stat_activity a USING (pid)
                WHERE s.consumer = ? AND s.claim = ? AND l.locktype = 'advisory' AND l.objsubid = 2
                AND l.classid = s.lock_key::oid AND l.objid <> s.claim::oid
                AND a.datname = current_database() AND a.usename = session_user""", row -> true, consumer, claim);
    }

    @Override
    public Optional<EntryMark> lastWithoutId(long below) {
        return first(
                "SELECT log_offset, log_time FROM ${table} WHERE consumer = ? AND without_id AND log_offset < ? ORDER BY log_offset DESC LIMIT 1",
                row -> new EntryMark(row.getLong(1), row.getLong(2)),
                consumer,
                below);
    }

    @Override
    public String statementToForget(long from) {
        return "DELETE FROM " + schema.table() + " WHERE log_offset >= " + from + " AND without_id AND consumer = '"
                + consumer + "'";
    }

    /** A statement that arrives after its successor changes nothing. */
    boolean store(Proof proof, long serial, String checkpoint) {
        return proves(
                proof,
                "UPDATE ${table_state} s SET serial = ?, checkpoint = ?::jsonb WHERE s.serial < ? AND " + PROVEN
                        + " RETURNING 1",
                serial,
                checkpoint,
                serial);
    }

    boolean holds(Proof proof) {
        return proves(proof, "SELECT FROM ${table_state} s WHERE " + PROVEN);
    }

    private boolean proves(Proof proof, String sql, Object... leading) {
        String[] keys = proof.keys().stream().map(UUID::toString).toArray(String[]::new);
        Stream<Object> ofProof = Stream.of(consumer, proof.claim(), proof.serial(), keys, keys.length);
        return first(
                        sql,
                        row -> true,
                        Stream.concat(Stream.of(leading), ofProof).toArray())
                .isPresent();
    }

    /** @return false if the row exists, or the proof does not hold */
    boolean insert(Connection connection, Row row, Proof proof) {
        List<Object> values = new ArrayList<>(List.of(
                row.key(), row.offset(), row.timestamp(), row.isWithoutId(), consumer, proof.claim(), proof.serial()));
        values.addAll(proof.keys());
        values.addAll(List.of(proof.lockKey(), proof.claim()));
        try (PreparedStatement statement =
                connection.prepareStatement(recordSql.get(proof.keys().size()))) {
            for (int i = 0; i < values.size(); i++) {
                statement.setObject(i + 1, values.get(i));
            }
            return statement.executeUpdate() == 1;
        } catch (SQLException e) {
            throw TableFailures.of("inbox", schema, e);
        }
    }

    boolean contains(Connection connection, UUID key) throws SQLException {
        return find(connection, "event_key = ?", key).isPresent();
    }

    /** Returns the key under which an entry without an id is recorded. */
    Optional<UUID> keyAt(Connection connection, long offset) throws SQLException {
        return find(connection, "without_id AND log_offset = ?", offset);
    }

    private Optional<UUID> find(Connection connection, String condition, Object value) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                schema.sql("SELECT event_key FROM ${table} WHERE consumer = ? AND " + condition))) {
            statement.setString(1, consumer);
            statement.setObject(2, value);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? Optional.of(UUID.fromString(rows.getString(1))) : Optional.empty();
            }
        }
    }

    HandlerUnavailableException unavailable(SQLException failure) {
        return TableFailures.of("inbox", schema, failure);
    }

    void noteLostWork() {
        hasLostWork = true;
    }

    /** Returns whether any claim of this instance was lost. */
    boolean hasLostWork() {
        return hasLostWork;
    }

    private <T> Optional<T> first(String sql, Database.RowReader<T> reader, Object... parameters) {
        try (Database database = new Database(pool)) {
            return database.queryByIndex(schema.sql(sql), reader, parameters).stream()
                    .findFirst();
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }
}
