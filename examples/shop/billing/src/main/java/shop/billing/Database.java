package shop.billing;

import jakarta.annotation.Resource;
import jakarta.enterprise.context.ApplicationScoped;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/** Plain JDBC. A statement joins the caller's transaction, if there is one. An unchecked exception rolls that back. */
@ApplicationScoped
public class Database {

    interface RowReader<T> {
        T read(ResultSet row) throws SQLException;
    }

    @Resource
    private DataSource source;

    void execute(String sql, Object... values) {
        query(row -> row, sql, values);
    }

    boolean hasRows(String sql, Object... values) {
        return !query(row -> true, sql, values).isEmpty();
    }

    <T> List<T> query(RowReader<T> reader, String sql, Object... values) {
        try (Connection connection = source.getConnection();
                PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            List<T> rows = new ArrayList<>();
            if (statement.execute()) {
                ResultSet result = statement.getResultSet();
                while (result.next()) {
                    rows.add(reader.read(result));
                }
            }
            return rows;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
