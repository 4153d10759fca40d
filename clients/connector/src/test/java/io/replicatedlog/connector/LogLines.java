package io.replicatedlog.connector;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Captures the lines of a logger while this is open, and keeps them out of the build's output. Thread-safe. */
final class LogLines implements AutoCloseable {

    private final Logger logger;
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();

    LogLines(Class<?> of) {
        logger = Logger.getLogger(of.getName());
        logger.setFilter(line -> {
            records.add(line);
            return false;
        });
    }

    List<String> all() {
        return records.stream().map(LogRecord::getMessage).toList();
    }

    List<String> at(Level level) {
        return records.stream()
                .filter(line -> line.getLevel().equals(level))
                .map(LogRecord::getMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.setFilter(null);
    }
}
