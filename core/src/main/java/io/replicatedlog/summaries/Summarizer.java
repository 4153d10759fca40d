package io.replicatedlog.summaries;

import static java.util.logging.Level.FINE;
import static java.util.logging.Level.WARNING;

import io.replicatedlog.log.ErasePlan;
import io.replicatedlog.log.LastEntry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.time.Clock;
import io.replicatedlog.time.RetryPause;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.logging.Logger;

/**
 * Summarizes the committed entries that have no section, the oldest first, and takes erased and trimmed messages out of the sections again:
 * a term would confirm a guess. It reads what clients see, so a message that is hidden already leaves no term.
 *
 * <p>Not thread-safe: run by one thread at a time.
 */
public final class Summarizer {

    private static final Logger LOG = Logger.getLogger(Summarizer.class.getName());

    private static final long MAX_PAUSE_MS = 10 * 60_000;

    private final Summaries summaries;
    private final ShownRecords shown;
    private final Log log;
    private final SectionFiles files;
    private final SummaryLimits limits;
    private final Clock clock;
    private final RetryPause writes;

    private boolean isLoaded;

    /** The entries that were too few for a block at the last look. */
    private Span tooFew = new Span(0, 0);

    public Summarizer(Summaries summaries, ShownRecords shown, SectionFiles files, SummaryLimits limits, Clock clock) {
        this.summaries = summaries;
        this.shown = shown;
        this.log = shown.log();
        this.files = files;
        this.limits = limits;
        this.clock = clock;
        this.writes = new RetryPause(clock, 0, MAX_PAUSE_MS);
    }

    /**
     * Works for a while. Call it regularly.
     *
     * @param workMs how long; asked once, and only if there is work
     */
    public void extend(LongSupplier workMs) {
        try {
            if (load()) {
                summaries.sections.values().removeIf(section -> section.lacksEntriesFrom(log.start()));
                files.retain(summaries.sections.values());
                long startMs = clock.nowMs();
                long committed = committed();
                boolean hasMore = step(committed);
                long endMs = hasMore ? startMs + workMs.getAsLong() : startMs;
                while (hasMore && clock.nowMs() < endMs) {
                    hasMore = step(committed);
                }
            }
        } catch (IOException | StorageException | TrimmedException e) {
            LOG.log(FINE, "The summaries are not up to date", e);
        }
    }

    private long committed() {
        return shown.readers().end(ReadLevel.COMMITTED);
    }

    /** Reads the headers at the start, and after the log was replaced. Returns false while the log has no id. */
    private boolean load() throws IOException {
        if (isLoaded && summaries.isCurrent()) {
            return true;
        }
        isLoaded = false;
        if (summaries.clear()) {
            long end = 0;
            for (SectionFile file : files.list(log.erasedUntil())) {
                Origin origin = file.format().origin();
                if (file.first() >= end
                        && summaries.isOfLog(origin)
                        && summaries.raise(origin.last()).isPresent()) {
                    summaries.sections.put(file.first(), file);
                    end = file.end();
                }
            }
            isLoaded = true;
        }
        return isLoaded;
    }

    /** Adds a block to the open section, or completes that section. Returns false if neither is possible now. */
    private boolean step(long committed) {
        long from = log.start();
        OpenSection open = null;
        for (Section section : summaries.sections.values()) {
            if (section instanceof OpenSection some && (some.first() > from || some.end() < from)) {
                summaries.sections.remove(some.first()); // it is trimmed, or a gap before it comes first
            } else if (section.first() <= from && open == null) {
                open = section instanceof OpenSection some ? some : null;
                from = Math.max(from, section.end());
            }
        }
        long following =
                Optional.ofNullable(summaries.sections.ceilingKey(from)).orElse(Long.MAX_VALUE);
        if (open != null && (from == following || isFull(open))) {
            return complete(open);
        }
        Optional<Block> next = nextBlock(from, Math.min(following, from + limits.blockEntries()), committed);
        if (next.isEmpty() || origin().isEmpty()) {
            return false;
        }
        OpenSection longer = open == null ? new OpenSection(List.of(next.get()), from) : open.with(next.get());
        summaries.sections.put(longer.first(), longer);
        return true;
    }

    private boolean isFull(OpenSection open) {
        return open.blocks().size() >= limits.sectionBlocks() || open.terms() >= limits.sectionTerms();
    }

    /** Large entries fill a block before its end. */
    private Optional<Block> nextBlock(long from, long end, long committed) {
        Span available = new Span(from, Math.min(end, committed));
        if (available.equals(tooFew)) {
            return Optional.empty();
        }
        Records records = shown.page(from, available.until(), ReadLevel.COMMITTED);
        if (records.isEmpty() || records.end() == committed && committed < end) {
            tooFew = committed < end ? available : tooFew; // otherwise the log was replaced
            return Optional.empty();
        }
        return Optional.of(Block.of(from, records.end(), List.of(records)));
    }

    /** Call it after entries were read, and use them only if it is present. */
    private Optional<Origin> origin() {
        return LastEntry.before(committed(), log).flatMap(summaries::raise);
    }

    private boolean complete(OpenSection open) {
        Optional<Origin> origin = origin();
        if (origin.isEmpty() || !writes.isOver()) {
            return false;
        }
        try {
            summaries.sections.put(open.first(), files.write(SectionFormat.of(open, origin.get()), open.blocks()));
            return true;
        } catch (IOException e) {
            LOG.log(
                    writes.isInSeries() ? FINE : WARNING,
                    () -> "Cannot save a summary, so searches read all entries from offset " + open.end() + " on: "
                            + e.getMessage());
            writes.failed();
            return false;
        }
    }

    /** As {@link Log#erase}, for the summaries. Call it first, so that an erasure is pending until both are done. */
    public ErasePlan.Result erase(ErasePlan plan) {
        long copied = 0;
        try {
            if (load()) {
                long start = log.start();
                BlockRewrite rewrite = new BlockRewrite(shown, plan, start);
                for (Section section : summaries.sections.values()) {
                    if (section.end() <= start) {
                        summaries.sections.remove(section.first());
                    } else if (rewrite.mayChange(section)) {
                        copied += replace(section, rewrite, start);
                    }
                }
                files.retain(summaries.sections.values());
                if (plan.until() > 0) {
                    files.noteErased(plan.until());
                }
            }
            return new ErasePlan.Result(copied, true);
        } catch (IOException | StorageException | TrimmedException e) {
            LOG.log(FINE, "The summaries are not rewritten yet", e);
            return new ErasePlan.Result(copied, false);
        }
    }

    /** A section that cannot be rewritten is built again later. Returns the bytes of its new file. */
    private long replace(Section section, BlockRewrite rewrite, long start) {
        try {
            Optional<List<Block>> changed = rewrite.of(section);
            if (changed.isPresent()) {
                Origin origin = origin().orElseThrow(() -> new IOException("the log was replaced"));
                long trimmedTo = Math.max(start, section.trimmedTo());
                if (section instanceof SectionFile file) {
                    SectionFile written = files.write(file.format().rewritten(origin, trimmedTo), changed.get());
                    summaries.sections.put(section.first(), written);
                    return written.bytes();
                }
                summaries.sections.put(section.first(), new OpenSection(changed.get(), trimmedTo));
            }
        } catch (IOException e) {
            LOG.log(FINE, "A summary is dropped instead of rewritten", e);
            summaries.sections.remove(section.first());
        }
        return 0;
    }
}
