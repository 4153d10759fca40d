package io.replicatedlog.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/**
 * Captures the lines that a class logs while this is open, and keeps them out of the build's output. Ignores
 * simulations that run at the same time. Thread-safe.
 */
public final class LogLines implements AutoCloseable {

    private final Logger logger;
    private final List<LogRecord> records = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord written) {
            if (!Thread.currentThread().getName().startsWith("simulation of ")) {
                records.add(written);
            }
        }

        @Override
        public void flush() {
            // No buffer to flush.
        }

        @Override
        public void close() {
            // No resource to close.
        }
    };

    public LogLines(Class<?> of) {
        this(of.getName());
    }

    public LogLines(String name) {
        logger = Logger.getLogger(name);
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);
    }

    /** All lines, in order. */
    public List<String> all() {
        return records.stream().map(LogRecord::getMessage).toList();
    }

    /** The lines of this level, in order. */
    public List<String> at(Level level) {
        return records.stream()
                .filter(line -> line.getLevel().equals(level))
                .map(LogRecord::getMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.removeHandler(handler);
        logger.setUseParentHandlers(true);
    }
}
