package io.replicatedlog.postgres;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/** Finds row-level security that could hide rows from a command. The statements would succeed, and miss those rows. */
public final class RowSecurity {
    /** For each table whose policies apply to a role: whether they let every row through, for each kind of statement. */
    private static final String TABLES = """
            SELECT c.oid::regclass, quote_ident(r.rolname), NOT EXISTS (
                SELECT FROM unnest('{r,a,w,d}'::"char"[]) kind WHERE (
                    SELECT bool_or(polpermissive AND passes) AND bool_and(polpermissive OR passes)
                    FROM pg_policy, LATERAL (SELECT coalesce(pg_get_expr(polqual, polrelid), CASE kind WHEN 'a' THEN 'true' END) = 'true'
                        AND pg_get_expr(coalesce(polwithcheck, polqual), polrelid) = 'true' AS passes) p
                    WHERE polrelid = c.oid AND polcmd IN ('*', kind) AND EXISTS (
                        SELECT FROM unnest(polroles) one WHERE CASE one WHEN 0 THEN true ELSE pg_has_role(r.oid, one, 'USAGE') END)) IS NOT TRUE)
            FROM pg_class c, pg_roles r
            WHERE c.oid IN (to_regclass('${table}'), to_regclass('${table_state}'), to_regclass('${table_lost}')) AND c.relrowsecurity
                AND (r.rolname = current_user OR r.oid IN (
                    SELECT proowner FROM pg_trigger JOIN pg_proc f ON f.oid = tgfoid WHERE tgrelid = c.oid AND tgname = 'number_at_commit'))
                AND NOT (r.rolsuper OR r.rolbypassrls OR pg_has_role(r.oid, c.relowner, 'USAGE') AND NOT c.relforcerowsecurity)
            ORDER BY c.relname""";

    private record Finding(String table, String role, boolean passesAll) {}

    private RowSecurity() {}

    /**
     * @return whether any policy applies
     * @throws OperatorNeededException unless the policies let every row through
     */
    public static boolean check(Database database, Schema schema) throws SQLException {
        List<Finding> found = database.query(
                schema.sql(TABLES), row -> new Finding(row.getString(1), row.getString(2), row.getBoolean(3)));
        String policies = found.stream()
                .filter(one -> !one.passesAll())
                .map(one -> "CREATE POLICY " + "\"all rows for " + one.role().replace("\"", "") + "\" ON " + one.table()
                        + " TO " + one.role() + " USING (true);")
                .collect(Collectors.joining(" "));
        if (!policies.isEmpty()) {
            throw new OperatorNeededException("Row-level security can hide rows of " + schema.table()
                    + " or of its state. Leave the role out of each restrictive policy, and run: " + policies);
        }
        return !found.isEmpty();
    }
}
