package io.replicatedlog.postgres.outbox;

import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.OperatorNeededException;
import io.replicatedlog.postgres.RowSecurity;
import io.replicatedlog.postgres.Schema;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.StreamPattern;
import jakarta.json.JsonObject;
import jakarta.json.JsonString;
import jakarta.json.JsonValue;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Looks for features of the database and of the log that would make an outbox go wrong in silence. Not thread-safe. */
final class OutboxChecks {
    /** The roles that may erase, although no grant has named this function or table: all of them, or those of default grants. */
    private static final String ERASERS = """
            SELECT DISTINCT format('REVOKE %s FROM %s;', what, CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END) FROM (
                SELECT 'EXECUTE ON FUNCTION ' || oid::regproc AS what, 'f'::"char" AS kind, proowner AS owner, pronamespace AS home, grantee
                FROM pg_proc, aclexplode(coalesce(proacl, acldefault('f', proowner))) WHERE oid = to_regproc('${table_erase}')
                UNION ALL
                SELECT 'ALL ON ' || oid::regclass, 'r', relowner, relnamespace, grantee
                FROM pg_class, aclexplode(relacl) WHERE oid = '${table}'::regclass AND privilege_type = 'INSERT') granted
            WHERE grantee <> owner AND pg_get_userbyid(grantee) <> current_user AND (grantee = 0 OR grantee IN (
                SELECT (aclexplode(defaclacl)).grantee FROM pg_default_acl WHERE defaclobjtype = kind AND defaclnamespace IN (0, home)))
            ORDER BY 1""";

    private final Database database;
    private final Schema schema;

    /** The sequence of the column {@code place}; empty if this role may not read it. */
    private Optional<String> sequence = Optional.empty();

    private record Facts(boolean hasTrigger, String sequence, boolean mayReadSequence, String revocations) {}

    OutboxChecks(Database database, Schema schema) {
        this.database = database;
        this.schema = schema;
    }

    /** @throws OperatorNeededException if rows would be missed, or sent out of order */
    void inspect(Consumer<String> warnings) throws SQLException {
        database.forbidRowSecurity(!RowSecurity.check(database, schema));
        Facts facts = database.one(
                schema.sql("""
                        SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = '${table}'::regclass AND tgname = 'number_at_commit' AND tgenabled IN ('O', 'A')),
                            name, has_sequence_privilege(name, 'SELECT'), array_to_string(ARRAY(%s), ' ')
                        FROM pg_get_serial_sequence('${table}', 'place') name""".formatted(ERASERS)),
                row -> new Facts(row.getBoolean(1), row.getString(2), row.getBoolean(3), row.getString(4)));
        if (!facts.hasTrigger()) {
            throw schema.wrong("its trigger number_at_commit, which keeps the order, is missing or disabled", null);
        }
        if (!facts.revocations().isEmpty()) {
            warnings.accept("Roles can erase streams through " + schema.table()
                    + " by a default grant. Keep the outbox in a schema of its own, or run: " + facts.revocations());
        }
        sequence = Optional.ofNullable(facts.sequence()).filter(any -> facts.mayReadSequence());
        if (sequence.isEmpty()) {
            warnings.accept("Cannot check that the sequence of " + schema.table()
                    + " keeps the order. Migrate the table, or run: GRANT SELECT ON SEQUENCE " + facts.sequence()
                    + " TO PUBLIC;");
        }
        requireOrder("(SELECT place FROM ${table} WHERE sent_at IS NOT NULL ORDER BY sent_at DESC LIMIT 1)");
    }

    /** Runs before each batch, because a pooler can switch to another database at any moment. */
    void requireOrder() throws SQLException {
        requireOrder("(SELECT max(place) FROM ${table} WHERE sent_at IS NULL)");
    }

    /** A sequence is read as it is now, so no place of the statement's snapshot can be higher. */
    private void requireOrder(String place) throws SQLException {
        if (sequence.isPresent()
                && !database.queryByIndex(
                                "SELECT FROM " + sequence.get() + " WHERE last_value < " + schema.sql(place),
                                row -> true)
                        .isEmpty()) {
            throw new OperatorNeededException("The sequence " + sequence.get() + " is behind the rows of "
                    + schema.table() + ", as after logical replication, so new rows would overtake old ones."
                    + " As the table's owner, run the SQL of \"" + schema.migrationCommand()
                    + "\" if you have not, and then: SELECT "
                    + schema.table() + "_mend_order();");
        }
    }

    /** @param cluster the state of a node */
    static void compareExpiry(JsonObject cluster, String receipts, Duration keep, Consumer<String> warnings) {
        for (String rule : cluster.getOrDefault("expire", JsonValue.EMPTY_JSON_ARRAY)
                .asJsonArray()
                .getValuesAs(JsonString::getString)) {
            String[] streamsAndAge = rule.split("=", 2);
            if (StreamPattern.of(streamsAndAge[0]).covers(receipts)
                    && Age.parse(streamsAndAge[1])
                            .filter(age -> age.duration().compareTo(keep) < 0)
                            .isPresent()) {
                warnings.accept(
                        "The log's rule of expiry " + rule + " erases the receipts in " + receipts
                                + " sooner than --keep ends. After a restore, rows may then be in doubt. Raise that age, or lower --keep");
            }
        }
    }
}
