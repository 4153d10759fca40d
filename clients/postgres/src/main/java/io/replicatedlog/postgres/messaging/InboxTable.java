package io.replicatedlog.postgres.messaging;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.CheckpointStore;
import io.replicatedlog.client.consumer.ConsumerOptions;
import io.replicatedlog.client.consumer.HandlerUnavailableException;
import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.Schema;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;

/** The statements of one consumer instance on the inbox's tables. Thread-safe. */
final class InboxTable implements CheckpointStore {

    private static final int FORMAT = 1;
    private static final SecureRandom CLAIMS = new SecureRandom();

    /** Selects the consumer's state if the database is as {@link Expected}. */
    private static final String AS_EXPECTED = """
            s.consumer = ? AND s.claim = ? AND s.serial >= ?
            AND (SELECT count(*) FROM ${table} i WHERE i.event_key = ANY (?::text[]::uuid[]) AND i.consumer = s.consumer) = ?""";

    /** The same check for at most two keys. The advisory lock blocks nobody: it labels the transaction for {@link #endRivals}. */
    private static final String RECORD = """
            INSERT INTO ${table} (event_key, log_offset, log_time, without_id, consumer)
            SELECT ?, ?, ?, ?, consumer FROM ${table_state} s
            WHERE s.consumer = ? AND s.claim = ? AND s.serial >= ? %s AND pg_try_advisory_xact_lock_shared(?, ?)
            ON CONFLICT DO NOTHING RETURNING txid_current()""";

    private static final String HAS_KEY =
            " AND (SELECT true FROM ${table} i WHERE i.event_key = ? AND i.consumer = s.consumer)";

    private final Transactions transactions;
    private final Schema schema;
    private final String consumer;
    private final EventIdentity identity;
    private final ConsumerOptions options;
    private final DroppedDuplicates dropped;

    /** {@link #RECORD} for each number of keys. */
    private final List<String> recordSql;

    /** Set until the tables are known to exist, if the inbox is to create them. */
    private volatile boolean mustCreate;

    private volatile boolean hasLostWork;
    private volatile boolean mayEndRivals = true;

    /** What a claim expects of the database: that it is the current one, and that its checkpoint and these keys are there. */
    record Expected(int lockKey, int claim, long serial, Set<UUID> keys) {}

    /** The row for one event. */
    record Row(UUID key, EntryMark entry, boolean isWithoutId) {}

    InboxTable(
            Transactions transactions,
            Schema schema,
            String consumer,
            EventIdentity identity,
            ConsumerOptions options,
            boolean creates) {
        this.transactions = transactions;
        this.schema = schema;
        this.consumer = consumer;
        this.identity = identity;
        this.options = options;
        this.dropped = new DroppedDuplicates(consumer);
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
            create(transactions.dataSource(), schema);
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
        return lockKey.map(key -> new InboxClaim(this, key, claim, options.isParallel()));
    }

    /** A paused predecessor's open transaction would block its event for as long as the pause lasts. Only the login role may end it. */
    void endRivals(int claim) {
        try {
            if (mayEndRivals) {
                terminateSessions(claim);
            }
        } catch (HandlerUnavailableException e) {
            if (!(e.getCause() instanceof SQLException cause && "42501".equals(cause.getSQLState()))) {
                throw e;
            }
            mayEndRivals = false;
            Logger.getLogger(Inbox.class.getName())
                    .warning("Consumer " + consumer
                            + " will wait for the open transactions of a hung instance, because it cannot end them: "
                            + Database.cause(cause));
        }
    }

    private void terminateSessions(int claim) {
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

    @Override
    public List<EntryMark> entriesWithId(EntryMark after, int limit) {
        try {
            return lost().handledAfter(after, limit);
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    @Override
    public Optional<String> lostEvents() {
        try {
            return lost().report();
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    LostEventRows lost() {
        return new LostEventRows(transactions.dataSource(), schema, consumer);
    }

    /** A statement that arrives after its successor changes nothing. */
    boolean store(Expected expected, long serial, String checkpoint) {
        return finds(
                expected,
                "UPDATE ${table_state} s SET serial = ?, checkpoint = ?::jsonb WHERE s.serial < ? AND " + AS_EXPECTED
                        + " RETURNING 1",
                serial,
                checkpoint,
                serial);
    }

    boolean holds(Expected expected) {
        return finds(expected, "SELECT FROM ${table_state} s WHERE " + AS_EXPECTED);
    }

    private boolean finds(Expected expected, String sql, Object... leading) {
        String[] keys = expected.keys().stream().map(UUID::toString).toArray(String[]::new);
        Stream<Object> values = Stream.of(consumer, expected.claim(), expected.serial(), keys, keys.length);
        return first(sql, row -> true, Stream.concat(Stream.of(leading), values).toArray())
                .isPresent();
    }

    /** @return the id of the transaction; empty if the row exists, or the database is not as expected */
    OptionalLong insert(Connection connection, Row row, Expected expected) {
        List<Object> values = new ArrayList<>(List.of(
                row.key(),
                row.entry().offset(),
                row.entry().timestamp(),
                row.isWithoutId(),
                consumer,
                expected.claim(),
                expected.serial()));
        values.addAll(expected.keys());
        values.addAll(List.of(expected.lockKey(), expected.claim()));
        try {
            return JoinedStatement.query(
                            connection,
                            recordSql.get(expected.keys().size()),
                            result -> result.getLong(1),
                            values.toArray())
                    .stream()
                    .mapToLong(Long::longValue)
                    .findFirst();
        } catch (SQLException e) {
            throw TableFailures.of("inbox", schema, e);
        }
    }

    Optional<Row> find(Connection connection, UUID key) throws SQLException {
        return rows(connection, "event_key = ?", key).stream().findFirst();
    }

    /** Sees only what is committed. */
    boolean contains(UUID key) {
        return first("SELECT FROM ${table} WHERE consumer = ? AND event_key = ?", row -> true, consumer, key)
                .isPresent();
    }

    Optional<Row> withoutIdAt(Connection connection, long offset) throws SQLException {
        return rows(connection, "without_id AND log_offset = ?", offset).stream()
                .findFirst();
    }

    private List<Row> rows(Connection connection, String condition, Object value) throws SQLException {
        return JoinedStatement.query(
                connection,
                schema.sql("SELECT event_key, log_offset, log_time, without_id FROM ${table} WHERE consumer = ? AND "
                        + condition),
                row -> new Row(
                        UUID.fromString(row.getString(1)),
                        new EntryMark(row.getLong(2), row.getLong(3)),
                        row.getBoolean(4)),
                consumer,
                value);
    }

    /** Remembers which entry was handled in place of a duplicate, because an erasure of that duplicate also takes its id. */
    void link(Connection connection, EntryMark duplicate, EntryMark handled) throws SQLException {
        if (options.hasErasures() && !duplicate.equals(handled)) {
            JoinedStatement.query(
                    connection,
                    schema.sql(
                            "INSERT INTO ${table} (event_key, log_offset, log_time, without_id, consumer) VALUES (?, ?, ?, false, ?) ON CONFLICT DO NOTHING RETURNING 1"),
                    row -> true,
                    EventKeys.ofDuplicate(duplicate),
                    handled.offset(),
                    handled.timestamp(),
                    consumer);
        }
    }

    /** The event's own row counts first, because a duplicate has a {@link #link} only once it has arrived. */
    @Override
    public List<EntryMark> firstDeliveries(List<FeedEvent.Entry> entries) {
        List<List<UUID>> keys = entries.stream()
                .map(entry -> Stream.concat(
                                identity.keysOf(entry.stream(), entry.message()).stream(),
                                Stream.of(EventKeys.ofDuplicate(EntryMark.of(entry))))
                        .toList())
                .toList();
        Map<UUID, EntryMark> handled = marksOf(keys.stream().flatMap(List::stream));
        return IntStream.range(0, entries.size())
                .mapToObj(i -> keys.get(i).stream()
                        .filter(handled::containsKey)
                        .findFirst()
                        .map(handled::get)
                        .orElseGet(() -> EntryMark.of(entries.get(i))))
                .toList();
    }

    private Map<UUID, EntryMark> marksOf(Stream<UUID> keys) {
        String[] texts = keys.map(UUID::toString).toArray(String[]::new);
        try {
            return transactions
                    .join(connection -> rows(connection, "event_key = ANY (?::text[]::uuid[])", texts))
                    .stream()
                    .collect(Collectors.toMap(Row::key, Row::entry));
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    @Override
    public String name() {
        return first(
                        "SELECT " + schema.qualifiedName()
                                + " || ' on the server that started at ' || to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS.MS UTC')",
                        row -> row.getString(1))
                .orElseThrow();
    }

    @Override
    public Optional<String> otherTable() {
        String states = """
                SELECT attrelid::regclass::text FROM pg_attribute JOIN pg_class c ON c.oid = attrelid
                WHERE attname IN ('consumer', 'checkpoint', 'claim', 'lock_key') AND relkind = 'r' AND c.oid <> '${table_state}'::regclass
                AND has_schema_privilege(relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
                GROUP BY attrelid HAVING count(*) = 4""";
        try (Database database = new Database(transactions.dataSource())) {
            for (String state : database.queryByIndex(schema.sql(states), row -> row.getString(1))) {
                if (!database.queryByIndex("SELECT FROM " + state + " WHERE consumer = ?", row -> true, consumer)
                        .isEmpty()) {
                    return Optional.of(state.replaceFirst("_state(\"?)$", "$1"));
                }
            }
            return Optional.empty();
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }

    /** Returns a setting that ends a transaction of this length, unless the server has restarted meanwhile. */
    Optional<String> timeoutBelow(long ms) {
        return first("""
                SELECT name FROM unnest(ARRAY['transaction_timeout', 'idle_in_transaction_session_timeout']) name
                WHERE current_setting(name, true)::interval BETWEEN '1 ms' AND ? * interval '1 ms'
                AND pg_postmaster_start_time() < now() - ? * interval '1 ms'""", row -> row.getString(1), ms, ms);
    }

    DroppedDuplicates dropped() {
        return dropped;
    }

    @Override
    public long duplicates() {
        return dropped.count();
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
        try (Database database = new Database(transactions.dataSource())) {
            return database.queryByIndex(schema.sql(sql), reader, parameters).stream()
                    .findFirst();
        } catch (SQLException e) {
            throw unavailable(e);
        }
    }
}
