package io.replicatedlog.storage;

import java.util.Optional;

/**
 * A small text that is kept across restarts. It is optional: a failed read counts as a missing text, a failed write is
 * ignored.
 */
public interface Note {

    /** The text that was stored last; empty if it is missing or unreadable. */
    Optional<String> load();

    /** Replaces the text. */
    void store(String text);

    /** Creates a note that lasts as long as the process. */
    static Note inMemory() {
        return new Note() {
            private volatile Optional<String> text = Optional.empty();

            @Override
            public Optional<String> load() {
                return text;
            }

            @Override
            public void store(String next) {
                text = Optional.of(next);
            }
        };
    }
}
