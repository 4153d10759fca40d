package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Translates the erasures of one log for a related one. From the fork on, the two logs have different entries at the same offsets.
 *
 * @param target the log whose entries the erasures shall select
 * @param fork below this offset, both logs have the same entries
 */
public record ForkedErasures(Archive target, long fork) {

    /** Adds the erasures of the log that was backed up last, if that is another one. */
    public static void addLatest(Archive target, Erasures erasures) throws IOException {
        Optional<Archive> latest = latestBeside(target);
        if (latest.isPresent()) {
            long fork = target.sharedWith(latest.get());
            new ForkedErasures(target, fork).add(latest.get(), fork, Long.MAX_VALUE, erasures);
        }
    }

    static Optional<Archive> latestBeside(Archive target) {
        return target.logs().latest().filter(latest -> !latest.log().equals(target.log()));
    }

    /** Adds the erasures that the other log has in {@code [from, end)}. */
    void add(Archive source, long from, long end, Erasures erasures) throws IOException {
        List<Entry> entries = new ArrayList<>();
        source.readErasures(from, end, entries::add);
        for (Entry entry : entries) {
            translate(entry).ifPresent(erasures::add);
        }
    }

    /** An erasure of streams that reaches the fork also means the target's later entries. Only its time can limit that. */
    Optional<Erasure> translate(Entry entry) throws IOException {
        Optional<Erasure> erasure = entry.asErasure();
        if (erasure.isEmpty() || erasure.get().isOfOneEntry() || erasure.get().before() < fork) {
            return erasure.filter(own -> own.before() <= fork);
        }
        Optional<Instant> until = Erasure.until(entry.message());
        Optional<Entry> firstKept = until.isEmpty()
                ? Optional.empty()
                : target.first(new Archive.Selection(fork, until.get().toEpochMilli(), Long.MAX_VALUE));
        return Optional.of(new Erasure(
                erasure.get().streams(), firstKept.map(Entry::offset).orElse(Math.max(fork, target.end()))));
    }
}
