package io.replicatedlog.client;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;

/** Captures the lines of a logger while this is open, and keeps them out of the build's output. Thread-safe. */
final class LogLines implements AutoCloseable {

    private final Logger logger;
    private final List<String> lines = new CopyOnWriteArrayList<>();

    LogLines(Class<?> of) {
        this(of.getName());
    }

    LogLines(String name) {
        logger = Logger.getLogger(name);
        logger.setFilter(line -> {
            lines.add(line.getMessage());
            return false;
        });
    }

    List<String> all() {
        return List.copyOf(lines);
    }

    @Override
    public void close() {
        logger.setFilter(null);
    }
}
