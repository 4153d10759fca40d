package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasures;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.Records;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A {@link Range} of an archive, as offsets. It never ends inside an atomic append. Not thread-safe.
 */
final class ArchiveSection {

    final long from;
    final long end;

    private final Archive archive;
    private final Consumer<String> notes;

    /** The erasures that apply, and those that are left out; both are empty without later erasures. */
    private Erasures earlier = new Erasures();

    private final Erasures later = new Erasures();

    /** The number of entries that a later erasure has blanked in the backup. */
    private long blank;

    ArchiveSection(Archive archive, Range range, Consumer<String> notes) throws IOException {
        this.archive = archive;
        this.notes = notes;
        from = range.from().orElse(archive.start());
        if (from < archive.start() || from >= archive.end()) {
            throw new IOException("No entry at offset " + from + ": " + archive.holds());
        }
        end = range.until().isPresent()
                ? endAt(range.until().getAsLong())
                : range.untilMs().isPresent() ? endAtTime(range.untilMs().getAsLong()) : archive.end();
        if (end <= from) {
            throw new IOException("No entry lies between offset " + from + " and --until: " + archive.holds());
        }
    }

    /** Returns whether the backup may know rules that the entries of this section lack. */
    boolean needsRules() {
        return from > archive.start() || end < archive.end() || ArchivedRules.isStoredIn(archive);
    }

    private long endAt(long offset) throws IOException {
        if (offset > archive.end()) {
            throw new IOException("--until " + offset + " is beyond the end: " + archive.holds());
        }
        long boundary = archive.first(Archive.Selection.between(offset, offset + 1))
                .map(ArchiveSection::startOfAppend)
                .orElse(offset);
        if (boundary < offset) {
            notes.accept("Offset " + offset + " is inside an atomic append, which is left out from offset " + boundary
                    + " on");
        }
        return boundary;
    }

    private long endAtTime(long untilMs) throws IOException {
        Optional<Entry> first = archive.first(new Archive.Selection(from, untilMs, Long.MAX_VALUE));
        if (first.isEmpty()) {
            notes.accept(archive + " reaches only "
                    + Instant.ofEpochMilli(archive.tail().lastMs()) + ", the time of its last entry, and not "
                    + Instant.ofEpochMilli(untilMs)
                    + ". If the log has later entries, they are missing: back up the log first, and then begin again");
            return archive.end();
        }
        long boundary = startOfAppend(first.get());
        Optional<Entry> older = archive.first(new Archive.Selection(boundary, Long.MIN_VALUE, untilMs));
        if (older.isPresent()) {
            throw new IOException("A clock was wrong, so that time does not divide the entries: the one at offset "
                    + boundary + " is of " + Instant.ofEpochMilli(first.get().timestamp()) + ", but the one at offset "
                    + older.get().offset() + " of "
                    + Instant.ofEpochMilli(older.get().timestamp())
                    + ". Look at them with read --backup, and give --until an offset");
        }
        return boundary;
    }

    private static long startOfAppend(Entry entry) {
        return entry.offset() - RecordFormat.index(entry.group());
    }

    /** Names the erasures behind the end, all of which are left out. */
    void reportLaterErasures() throws IOException {
        for (Entry entry : laterErasures(archive, end)) {
            leaveOut(entry);
        }
    }

    /** The erasures of a log from an offset on. A fault among them does not concern the section, and only causes a line. */
    List<Entry> laterErasures(Archive log, long first) throws IOException {
        List<Entry> found = new ArrayList<>();
        log.gaps(first, log.end())
                .forEach(gap ->
                        notes.accept("Erasures may be missing from this list: " + log + " lacks " + gap.entries()));
        long next = first;
        for (PartFile part : log.parts()) {
            if (part.erasures() > 0 && part.end() > next) {
                try {
                    log.readErasures(part, next, part.end(), found::add);
                    next = part.end();
                } catch (ArchiveException e) {
                    notes.accept("Erasures may be missing from this list: " + e.getMessage());
                }
            }
        }
        if (!found.isEmpty() && earlier.isEmpty()) {
            earlier = archive.erasures(from, end);
        }
        return found;
    }

    void leaveOut(Entry entry) {
        entry.asErasure()
                .filter(erasure -> !erasure.isOfOneEntry() || erasure.before() <= end)
                .ifPresent(erasure -> {
                    later.add(erasure);
                    notes.accept("Left out: " + describe(entry, ""));
                });
    }

    /** Applies later erasures to the section. @return those that it has had already */
    Set<Erasure> repeat(Stream<Erasure> erasures) {
        Set<Erasure> own = earlier.all().collect(Collectors.toSet());
        erasures.forEach(earlier::add);
        return own;
    }

    static String describe(Entry erasure, String ofLog) {
        return "erasure " + erasure.offset() + ofLog + " at " + Instant.ofEpochMilli(erasure.timestamp())
                + (erasure.writer().isEmpty() ? "" : " by " + erasure.writer()) + ": " + erasure.message();
    }

    /** Takes the records of the section as they are stored. */
    void countBlank(Records records) {
        blank += blankIn(records, earlier, later);
    }

    /** The number of erased entries that only the later erasures select. */
    static long blankIn(Records records, Erasures earlier, Erasures later) {
        long blank = 0;
        for (long offset = records.first(); offset < records.end() && !later.isEmpty(); offset++) {
            if (records.kindAt(offset) == Entry.Kind.ERASED) {
                String stream = Objects.requireNonNullElse(records.streamAt(offset), "");
                blank += later.select(offset, stream) && !earlier.select(offset, stream) ? 1 : 0;
            }
        }
        return blank;
    }

    void reportBlank() {
        if (blank > 0) {
            notes.accept("Not recovered: " + blank + (blank == 1 ? " message was" : " messages were")
                    + " erased before " + archive + " got the entries, or backup has since removed the bytes."
                    + " Only an older backup can have those messages");
        }
    }
}
