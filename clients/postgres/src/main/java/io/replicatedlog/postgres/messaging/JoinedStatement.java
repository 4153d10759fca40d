package io.replicatedlog.postgres.messaging;

import io.replicatedlog.postgres.Database;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;

/** Runs a statement in the application's transaction. {@link Database} runs those that have a transaction of their own. */
final class JoinedStatement {

    private JoinedStatement() {}

    static <T> List<T> query(Connection connection, String sql, Database.RowReader<T> reader, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            return Database.all(statement.executeQuery(), reader);
        }
    }
}
