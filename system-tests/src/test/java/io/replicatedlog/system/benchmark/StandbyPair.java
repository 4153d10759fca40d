package io.replicatedlog.system.benchmark;

import java.io.IOException;
import java.sql.SQLException;

/** A running system with an asynchronous standby, as {@link StandbyLoad} uses it. */
interface StandbyPair {

    /** A connection to the active side. Not thread-safe. */
    interface Writer extends AutoCloseable {

        /** Stores 100 bytes durably. */
        void append() throws IOException, SQLException;

        @Override
        void close() throws IOException, SQLException;
    }

    Writer connect() throws IOException, SQLException;

    /** Stores a probe, and returns its number, which is higher than the last one. One thread calls it. */
    long appendProbe() throws SQLException;

    /** The highest number that a read at the standby shows. One thread calls it. */
    long readableAtStandby() throws SQLException;

    /** SIGSTOP. */
    void freezeStandby();

    void thawStandby();

    /** Ends the standby's processes for good. */
    void endStandby();
}
