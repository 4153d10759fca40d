package io.replicatedlog.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The tables and functions of one inbox, outbox or mirror. All their names begin with that of the main table. In SQL,
 * <code>${table_state}</code> stands for such a name with its schema, and <code>${name_sent}</code> for one without. Immutable.
 */
public final class Schema {

    /** The format of pinned tables. It has the same columns as format 1. */
    public static final int PINNED_FORMAT = 2;

    /** PostgreSQL cuts a name after 63 bytes, and the longest suffix needs room. */
    private static final Pattern NAME = Pattern.compile("(?:([a-z_][a-z0-9_]{0,62})\\.)?([a-z_][a-z0-9_]{0,49})");

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(table|name)(\\w*)}");

    private final String kind;
    private final String table;
    private final String qualifier;
    private final String name;

    /**
     * @param kind {@code inbox}, {@code outbox} or {@code mirror}
     * @throws IllegalArgumentException if the name of the table is invalid
     */
    public Schema(String kind, String table) {
        Matcher parts = NAME.matcher(table);
        if (!parts.matches()) {
            throw new IllegalArgumentException("Invalid name of a table: expected up to 50 of the characters a-z 0-9 _,"
                    + " without a digit at the start. A schema and a dot may stand before it");
        }
        this.kind = kind;
        this.table = table;
        this.qualifier = parts.group(1) == null ? "" : '"' + parts.group(1) + "\".";
        this.name = parts.group(2);
    }

    public String table() {
        return table;
    }

    /** Puts the names into a statement. */
    public String sql(String template) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(
                        found -> ("table".equals(found.group(1)) ? qualifier : "") + '"' + name + found.group(2) + '"');
    }

    /** The statements that create everything. */
    public String script() {
        String script = resource(kind + ".sql");
        return script.contains("${functions}") ? script.replace("${functions}", functions("")) : script;
    }

    /** The statement that gives the tables of an earlier release what they lack. */
    public String migration() {
        return "-- Adds what the tables of earlier releases lack. This is one statement. It may be repeated, and may run beside services and commands.\n"
                + functions(resource(kind + "-migration.sql"));
    }

    /** @param columns statements that run first, in the same block */
    private String functions(String columns) {
        return resource(kind + "-functions.sql").replace("${columns}", columns);
    }

    /** The command that prints the {@link #migration}. */
    public String migrationCommand() {
        return "replicated-log " + kind + ("outbox".equals(kind) ? " --table " : " ") + table + " --print-migration";
    }

    private String resource(String file) {
        try (InputStream in = Schema.class.getResourceAsStream(file)) {
            return sql(new String(in.readAllBytes(), UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs the script, unless the tables are there.
     *
     * @return true if it has run
     */
    public boolean create(Database database) throws SQLException {
        return database.inTransaction(() -> {
            database.query("SELECT pg_advisory_xact_lock(hashtext(?))", row -> true, table); // against another instance
            if (exists(database, "${table_state}")) {
                return false;
            }
            if (exists(database, "${table}")) {
                throw new OperatorNeededException("The database has a table " + table + " that is no " + kind
                        + " of the log. Choose another name, or rename that table");
            }
            database.script(script());
            return true;
        });
    }

    /**
     * Gives tables without any state their first one, as after a schema-only dump.
     *
     * @param used selects the rows that prove an earlier state
     * @return true if there was no state
     */
    public boolean begin(Database database, String used) throws SQLException {
        if (!exists(database, "${table_state}")
                || !database.query(sql("SELECT FROM ${table_state}"), row -> true)
                        .isEmpty()) {
            return false;
        }
        if (!database.query(sql("SELECT FROM ${table} WHERE " + used + " LIMIT 1"), row -> true)
                .isEmpty()) {
            throw new OperatorNeededException("The table " + table + "_state is empty, but " + table
                    + " has rows of an earlier run. Restore both together, or empty both");
        }
        return database.update(sql("INSERT INTO ${table_state} DEFAULT VALUES ON CONFLICT DO NOTHING")) > 0;
    }

    /** An expression for the database, the schema and the table. */
    public String qualifiedName() {
        return sql(
                "current_database() || '.' || (SELECT relnamespace::regnamespace || '.' || relname FROM pg_class WHERE oid = '${table}'::regclass)");
    }

    /** An expression for the place of these tables: the server's id, the database and the table. A physical copy has the same one. */
    public String place(Database database) throws SQLException {
        boolean showsId = database.one(
                "SELECT has_function_privilege('pg_control_system()', 'EXECUTE')", row -> row.getBoolean(1));
        return qualifiedName() + (showsId ? " || ' on server ' || (pg_control_system()).system_identifier" : "");
    }

    /**
     * @param probe a query that uses each column and function that the command needs
     * @throws OperatorNeededException if the tables are missing, or are not those of the script
     */
    public void require(Database database, String probe) throws SQLException {
        if (!exists(database, "${table}")) {
            throw new OperatorNeededException(
                    "The database has no table " + table
                            + ". If it is in another schema, name it as SCHEMA.TABLE (in a service, with the setting \"table\"). Otherwise add --create, or run the SQL of --print-schema in a migration");
        }
        try {
            database.query(sql(probe), row -> true);
            int format = database.one(sql("SELECT max(format) FROM ${table_state}"), row -> row.getInt(1));
            if (format > PINNED_FORMAT) {
                throw new OperatorNeededException(
                        "The table " + table + " has the format " + format + "; use the release that has created it");
            }
        } catch (SQLException e) {
            if (String.valueOf(e.getSQLState()).matches("42(?!501).*")) { // all but a missing privilege
                throw wrong(Database.cause(e), e);
            }
            throw e;
        }
    }

    /** @param cause {@code null} for none */
    public OperatorNeededException wrong(String what, Throwable cause) {
        return new OperatorNeededException(
                "The table " + table + " is no complete " + kind + ": " + what
                        + ". Compare it with the SQL of --print-schema, or choose another name",
                cause);
    }

    private boolean exists(Database database, String relation) throws SQLException {
        return database.one("SELECT to_regclass(?) IS NOT NULL", row -> row.getBoolean(1), sql(relation));
    }
}
