package io.replicatedlog.client;

import java.util.HashSet;
import java.util.Set;
import java.util.logging.Logger;

/** Logs each type that {@code ignoring("*")} skips, once. Writers choose the types, so their number and text are limited. Thread-safe. */
final class SkippedTypes {
    private static final Logger LOG = Logger.getLogger(Events.class.getName());
    private static final int MAX_TYPES = 1000;
    private static final int MAX_CHARACTERS = 200;

    private final Class<?> root;
    private final Set<String> logged = new HashSet<>();

    SkippedTypes(Class<?> root) {
        this.root = root;
    }

    synchronized void report(String type) {
        String name = type.substring(0, Math.min(type.length(), MAX_CHARACTERS));
        if (logged.size() < MAX_TYPES && logged.add(name)) {
            LOG.info("Skipping events of type \"" + name.replaceAll("[\\p{C}\\p{Zl}\\p{Zp}\"]", "?") + "\", because "
                    + root.getName()
                    + " has no class for it. If you renamed the class, keep its type with @EventType"
                    + (logged.size() == MAX_TYPES ? ". Further types are not logged" : ""));
        }
    }
}
