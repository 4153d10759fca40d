package io.replicatedlog.postgres.mirror;

import io.replicatedlog.postgres.Database;
import io.replicatedlog.postgres.Schema;
import java.sql.SQLException;

/**
 * The changes that make a mirror equal to its temporary copy {@code rebuilt}. After a restore of the log, an outbox sends events again,
 * with other offsets and times. Such an event updates its row, so that a trigger on inserts does not act twice. Equal messages of one stream
 * are paired in their order.
 *
 * @param rows of the mirror
 * @param moved the rows that get another offset, time or writer
 */
record Differences(long rows, long deleted, long moved, long inserted) {

    /** The rows of the first table that the second one lacks. */
    private static final String LACKING = """
            SELECT log_offset, content, row_number() OVER (PARTITION BY content ORDER BY log_offset) AS nth FROM (
                SELECT log_offset, sha256(convert_to((stream, data, message, bytes)::text, 'UTF8')) AS content FROM %s a WHERE NOT EXISTS (
                    SELECT FROM %s b WHERE b.log_offset = a.log_offset
                        AND (a.stream, a.at, a.writer, a.data, a.message, a.bytes) IS NOT DISTINCT FROM (b.stream, b.at, b.writer, b.data, b.message, b.bytes))) lacking""";

    /** In this order each new offset is free, unless events have overtaken each other. The row in the way then waits at a negative offset. */
    private static final String MOVE = """
            DO $$
            DECLARE
                one record;
            BEGIN
                FOR one IN SELECT old_offset, new_offset, at, writer FROM pg_temp.differences JOIN pg_temp.rebuilt ON log_offset = new_offset
                    WHERE old_offset IS NOT NULL ORDER BY CASE WHEN new_offset > old_offset THEN -new_offset ELSE new_offset END
                LOOP
                    UPDATE ${table} SET log_offset = -1 - log_offset WHERE log_offset = one.new_offset AND log_offset <> one.old_offset;
                    UPDATE ${table} SET log_offset = one.new_offset, at = one.at, writer = one.writer
                    WHERE log_offset = (SELECT min(log_offset) FROM ${table} WHERE log_offset IN (one.old_offset, -1 - one.old_offset));
                END LOOP;
            END $$;
            """;

    /** Lists the differences in a temporary table, and counts them. */
    static Differences find(Database database, Schema schema) throws SQLException {
        database.script(schema.sql("""
                ANALYZE pg_temp.rebuilt;
                DROP TABLE IF EXISTS pg_temp.differences;
                CREATE TEMPORARY TABLE differences ON COMMIT DROP AS
                    SELECT o.log_offset AS old_offset, n.log_offset AS new_offset FROM (%s) o FULL JOIN (%s) n USING (content, nth);
                ANALYZE pg_temp.differences""".formatted(
                LACKING.formatted("${table}", "pg_temp.rebuilt"), LACKING.formatted("pg_temp.rebuilt", "${table}"))));
        return database.one(
                schema.sql("""
                SELECT (SELECT count(*) FROM ${table}), count(*) - count(new_offset), count(old_offset + new_offset), count(*) - count(old_offset)
                FROM pg_temp.differences"""),
                row -> new Differences(row.getLong(1), row.getLong(2), row.getLong(3), row.getLong(4)));
    }

    /** Applies the differences of the last {@link #find}. */
    static void apply(Database database, Schema schema) throws SQLException {
        database.script(schema.sql(
                "DELETE FROM ${table} WHERE log_offset IN (SELECT old_offset FROM pg_temp.differences WHERE new_offset IS NULL);"
                        + MOVE
                        + "INSERT INTO ${table} (" + MirrorTable.COLUMNS + """
                ) SELECT * FROM pg_temp.rebuilt
                WHERE log_offset IN (SELECT new_offset FROM pg_temp.differences WHERE old_offset IS NULL) ORDER BY log_offset"""));
    }
}
