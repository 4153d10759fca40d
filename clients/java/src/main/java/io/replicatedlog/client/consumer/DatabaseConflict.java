package io.replicatedlog.client.consumer;

import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Remembers that the instances of a consumer use different databases. Neither side can tell which one is right, so both report it. The
 * standby repeats its catch-up only now and then, which renews the report for as long as both run. Thread-safe.
 */
final class DatabaseConflict {

    static final long REPEAT_MS = 60_000;
    static final long REPORT_MS = 3 * REPEAT_MS;

    private final LongSupplier clockMs;

    private volatile Optional<Sighting> last = Optional.empty();

    private record Sighting(String text, long atMs) {}

    DatabaseConflict(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** @return the report */
    String note(String own, String other) {
        String text = "runs on two databases, so each gets only some events: this instance uses " + own
                + ", and another one uses " + other
                + ". Stop the instance with the wrong database, or give it another consumer name";
        last = Optional.of(new Sighting(text, clockMs.getAsLong()));
        return text;
    }

    boolean silencesStandby() {
        return within(REPEAT_MS).isPresent();
    }

    Optional<String> report() {
        return within(REPORT_MS);
    }

    private Optional<String> within(long ageMs) {
        return last.filter(sighting -> clockMs.getAsLong() - sighting.atMs() < ageMs)
                .map(Sighting::text);
    }
}
