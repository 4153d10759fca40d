package io.replicatedlog.consumers;

import io.replicatedlog.log.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One consumer, as an operator sees it.
 *
 * @param unread empty for an invalid position, and for a token that may not read the consumer's streams
 * @param failed the entries that were set aside, and are neither retried nor dismissed
 * @param restingMs the time for which this primary has seen the position at the same entry
 */
public record ConsumerState(
        ConsumerName name,
        ConsumerPosition position,
        Optional<Unread> unread,
        List<Failing> failing,
        long failed,
        boolean mayHaveLost,
        long restingMs) {

    /** The age from which an unread entry is a problem. */
    private static final long BEHIND_MS = 60_000;

    private static final int MAX_QUOTED_CHARACTERS = 200;

    /**
     * The entries behind the position.
     *
     * @param oldest without its message; empty if the search has found none
     * @param isComplete false if there may be more
     */
    public record Unread(Optional<Entry> oldest, long count, boolean isComplete) {

        /** Returns whether the search has found the oldest entry, or that there is none. */
        boolean isKnown() {
            return isComplete || oldest.isPresent();
        }

        long ageMs(long wallClockMs) {
            return oldest.map(entry -> Math.max(0, wallClockMs - entry.timestamp()))
                    .orElse(0L);
        }
    }

    /**
     * An entry that the owner is failing on.
     *
     * @param stream empty if it is unknown, as is the error
     * @param attempts 0 if the handler is unavailable for this entry
     */
    public record Failing(long offset, String stream, long attempts, String error) {}

    static ConsumerState invalid(ConsumerName name, ConsumerPosition position) {
        return new ConsumerState(name, position, Optional.empty(), List.of(), 0, false, 0);
    }

    /**
     * Leaves out what a token could not read in the log either. An error needs the right to read the failed records.
     *
     * @param mayRead tests a stream, or a prefix and {@code *}
     */
    public ConsumerState shownTo(Predicate<String> mayRead) {
        return new ConsumerState(
                name,
                position,
                unread.filter(any -> mayRead.test(position.streams())),
                failing.stream()
                        .map(one -> new Failing(
                                one.offset(),
                                !one.stream().isEmpty() && mayRead.test(one.stream()) ? one.stream() : "",
                                one.attempts(),
                                mayRead.test(name.failed()) ? one.error() : ""))
                        .toList(),
                failed,
                mayHaveLost,
                restingMs);
    }

    /** The age of the oldest unread entry; 0 for none, and NaN while it is unknown. */
    public double unreadSeconds(long wallClockMs) {
        return unread.filter(Unread::isKnown)
                .map(known -> known.ageMs(wallClockMs) / 1000.0)
                .orElse(Double.NaN);
    }

    /** Says in words what an operator must attend to, the most urgent first; empty for nothing. */
    public List<String> problems(long wallClockMs) {
        if (position.fault().isPresent()) {
            return List.of("invalid position: " + position.fault().get().sentence());
        }
        List<String> problems = new ArrayList<>();
        silence(wallClockMs).ifPresent(problems::add);
        position.rivals(wallClockMs)
                .ifPresent(tables -> problems.add("two mirrors share this name, and hide each other's lag: " + tables
                        + "; rename one with --consumer"));
        if (!position.waiting().isEmpty()) {
            problems.add("waits for its handler: " + position.waiting());
        }
        if (!failing.isEmpty()) {
            problems.add(describe(failing.get(0)));
        }
        if (failing.size() > 1) {
            problems.add(failing.size() == 2 ? "another entry fails" : failing.size() - 1 + " other entries fail");
        }
        if (problems.isEmpty() && isBehind(wallClockMs) && restingMs >= BEHIND_MS && !position.isRetrying()) {
            problems.add("has been at entry "
                    + unread.orElseThrow().oldest().orElseThrow().offset() + " for "
                    + span(restingMs)
                    + (position.isOwnerAware() ? ": its handler hangs" : ": its handler hangs, or fails there"));
        }
        if (failed > 0) {
            problems.add(failed + " failed" + (position.isRetrying() ? ", retrying" : ""));
        }
        if (mayHaveLost) {
            problems.add("may have lost entries");
        }
        return problems;
    }

    private boolean isBehind(long wallClockMs) {
        return unread.filter(some -> some.ageMs(wallClockMs) >= BEHIND_MS).isPresent();
    }

    private Optional<String> silence(long wallClockMs) {
        long silentMs = wallClockMs - position.timestamp();
        if (!isBehind(wallClockMs) && !position.isRetrying()
                || silentMs < Math.max(BEHIND_MS, 2 * position.leaseMs())) {
            return Optional.empty();
        }
        return Optional.of(
                (position.owner().isEmpty() ? "no instance has run for " : "its instance has been silent for ")
                        + span(silentMs));
    }

    private static String describe(Failing entry) {
        String error =
                ConsumerJson.oneLine(entry.error(), MAX_QUOTED_CHARACTERS).strip();
        return "entry " + entry.offset() + (entry.stream().isEmpty() ? "" : " of " + entry.stream())
                + (entry.attempts() == 0
                        ? " waits for its handler"
                        : " has failed " + (entry.attempts() == 1 ? "once" : entry.attempts() + " times"))
                + (error.isEmpty()
                        ? ""
                        : ": " + error + (entry.error().length() > MAX_QUOTED_CHARACTERS ? " ..." : ""));
    }

    private static String span(long ms) {
        long minutes = ms / 60_000;
        return minutes < 120 ? minutes + " min" : minutes / 60 + " h";
    }
}
