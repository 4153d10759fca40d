package io.replicatedlog.summaries;

import static java.util.logging.Level.FINE;

import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.TooManyFilesException;
import io.replicatedlog.search.TermQuery;
import java.io.IOException;
import java.util.Collections;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** The sections of a log, as its readers see them. Thread-safe; only a {@link Summarizer} adds to them. */
public final class Summaries {

    private static final Logger LOG = Logger.getLogger(Summaries.class.getName());

    /** By their first offsets. They do not overlap, and there may be gaps between them. */
    final NavigableMap<Long, Section> sections = new ConcurrentSkipListMap<>();

    private final Log log;
    private final Supplier<Optional<UUID>> logId;

    /** Of all sections. It is raised before a section is added, and replaced only while there is none. */
    private volatile Optional<Origin> origin = Optional.empty();

    /** @param logId empty while it is unknown */
    public Summaries(Log log, Supplier<Optional<UUID>> logId) {
        this.log = log;
        this.logId = logId;
    }

    /** The parts of a range of committed entries that may match. */
    public Candidates candidates(TermQuery query, Span range) {
        boolean isOfUse = !query.isAny() && !sections.isEmpty() && isCurrent();
        return new Candidates(isOfUse ? sections : Collections.emptyNavigableMap(), range, section -> {
            try {
                return section.lacksEntriesFrom(log.start()) ? Hits.all(section) : section.find(query, range);
            } catch (IOException e) {
                drop(section, e);
                return Hits.all(section);
            }
        });
    }

    /** The number of kept entries below an offset that every read must examine. Does not wait. */
    public long missing(long end) {
        long start = log.start();
        long covered = sections.values().stream()
                .mapToLong(section -> Math.max(0, Math.min(end, section.end()) - Math.max(start, section.first())))
                .sum();
        return Math.max(0, end - start - covered);
    }

    /** Leaves an unreadable section to be built again. */
    void drop(Section section, IOException cause) {
        if (cause instanceof TooManyFilesException) {
            LOG.log(FINE, "A summary cannot be read now", cause);
        } else if (sections.remove(section.first(), section) && section.end() > log.start()) {
            LOG.warning("The summary of the entries from offset " + section.first()
                    + " on cannot be read, and is built again from the log: " + cause.getMessage());
        }
    }

    /** Returns whether the sections are of the present log. */
    boolean isCurrent() {
        return origin.filter(this::isOfLog).isPresent();
    }

    boolean isOfLog(Origin some) {
        return logId.get().equals(Optional.of(some.logId())) && some.last().isIn(log);
    }

    /** Forgets all sections, and returns whether the log has an id. */
    boolean clear() {
        sections.clear();
        origin = logId.get().map(id -> new Origin(id, LastEntry.START));
        return origin.isPresent();
    }

    /**
     * Includes the entries up to this one in the origin of all sections.
     *
     * @return empty if the log was replaced since the last {@link #clear}
     */
    Optional<Origin> raise(LastEntry last) {
        if (!isCurrent()) {
            return Optional.empty();
        }
        origin = origin.map(
                before -> last.offset() > before.last().offset() ? new Origin(before.logId(), last) : before);
        return origin;
    }
}
