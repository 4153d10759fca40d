package io.replicatedlog.system.benchmark;

import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Postgres;
import io.replicatedlog.system.fixture.Postgres.Db;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** A server of PostgreSQL and its streaming standby, with default settings. */
final class PostgresWithStandby implements StandbyPair, AutoCloseable {

    private final List<AutoCloseable> ofStandby = new ArrayList<>();
    private final Postgres standby;
    private final Db db;
    private final Connection probing;
    private final Connection reading;

    PostgresWithStandby(Postgres primary) throws IOException, SQLException {
        db = primary.newDatabase();
        db.sql("CREATE TABLE entries (id bigserial PRIMARY KEY, message text);"
                + "CREATE TABLE probes (id bigserial PRIMARY KEY)");
        probing = db.connect();
        standby = primary.startStandby();
        ofStandby.add(standby);
        reading = standby.copyOf(db).connect();
        ofStandby.addFirst(reading);
    }

    @Override
    public Writer connect() throws SQLException {
        Connection connection = db.connect();
        PreparedStatement insert =
                connection.prepareStatement("INSERT INTO entries (message) VALUES (repeat('x', 100))");
        return new Writer() {
            @Override
            public void append() throws SQLException {
                insert.execute();
            }

            @Override
            public void close() throws SQLException {
                connection.close();
            }
        };
    }

    @Override
    public long appendProbe() throws SQLException {
        return number(probing, "INSERT INTO probes DEFAULT VALUES RETURNING id");
    }

    @Override
    public long readableAtStandby() throws SQLException {
        return number(reading, "SELECT coalesce(max(id), 0) FROM probes");
    }

    private static long number(Connection connection, String sql) throws SQLException {
        return Long.parseLong(Postgres.run(connection, sql).getFirst());
    }

    @Override
    public void freezeStandby() {
        standby.signal("STOP");
    }

    @Override
    public void thawStandby() {
        standby.signal("CONT");
    }

    @Override
    public void endStandby() {
        Closing.all(ofStandby);
        ofStandby.clear();
    }

    @Override
    public void close() throws SQLException {
        endStandby();
        probing.close();
    }
}
