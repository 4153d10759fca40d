package io.replicatedlog.backup;

import io.replicatedlog.log.Entry;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The erasures that an archive has beside the restored entries: those behind a partial restore, and those of a log that was backed up
 * later. The restored log repeats them after its fork, so that its consumers, backups and auditors learn of them. For one restore.
 */
final class RepeatedErasures {

    private static final Pattern SELECTION = Pattern.compile("^\\{\"streams\":\"[^\"]+\",\"before\":[0-9]+");

    private final Archive archive;
    private final ArchiveSection section;
    private final Set<String> undone;
    private final Set<String> unknown;

    /** By what they select. Expiry repeats its selections, and the one that reaches furthest stands for all. */
    private final Map<String, Repeat> repeats = new LinkedHashMap<>();

    /** @param erasure what the entry means for the restored log */
    private record Repeat(Entry entry, Erasure erasure, String ofLog) {}

    /** @param undone the offsets of erasures to leave out, or the ids of logs to leave out all of theirs */
    RepeatedErasures(Archive archive, ArchiveSection section, Set<String> undone) {
        this.archive = archive;
        this.section = section;
        this.undone = undone;
        this.unknown = new HashSet<>(undone);
    }

    /** @return the entries to append, but with their former offsets and epochs */
    List<Entry> find(Consumer<String> notes) throws IOException {
        for (Entry entry : section.laterErasures(archive, section.end)) {
            if (isUndone(Long.toString(entry.offset()))
                    || isUndone(archive.log().toString())) {
                section.leaveOut(entry);
            } else {
                entry.asErasure().ifPresent(erasure -> add(new Repeat(entry, erasure, "")));
            }
        }
        Optional<Archive> latest = ForkedErasures.latestBeside(archive);
        if (latest.isPresent() && !isUndone(latest.get().log().toString())) {
            addThoseOf(latest.get());
        }
        unknown.remove(archive.log().toString());
        if (!unknown.isEmpty()) {
            throw new IOException("--undo " + unknown.iterator().next()
                    + " names no erasure that this restore would repeat; nothing was restored. Give --until an offset"
                    + " up to that of the erasure, which read log:erasures --backup " + archive + " --json shows");
        }
        Set<Erasure> own = section.repeat(repeats.values().stream().map(Repeat::erasure));
        List<Entry> entries = new ArrayList<>();
        for (Repeat repeat : repeats.values()) {
            if (!own.contains(repeat.erasure)) {
                notes.accept("Repeated: " + ArchiveSection.describe(repeat.entry, repeat.ofLog));
                entries.add(reworded(repeat));
            }
        }
        return entries;
    }

    private boolean isUndone(String name) {
        unknown.remove(name);
        return undone.contains(name);
    }

    private void addThoseOf(Archive other) throws IOException {
        ForkedErasures forked = new ForkedErasures(archive, archive.sharedWith(other));
        for (Entry entry : section.laterErasures(other, forked.fork())) {
            forked.translate(entry).ifPresent(erasure -> add(new Repeat(entry, erasure, " of log " + other.log())));
        }
    }

    private void add(Repeat repeat) {
        Erasure erasure = repeat.erasure;
        if (!erasure.isOfOneEntry() || erasure.before() <= section.end) {
            repeats.merge(
                    erasure.isOfOneEntry() ? erasure.message("") : erasure.streams(),
                    repeat,
                    (earlier, later) -> later.erasure.before() >= earlier.erasure.before() ? later : earlier);
        }
    }

    /** One that reaches the fork gets its time, or it would also select what the parent has appended after it. */
    private Entry reworded(Repeat repeat) {
        Entry entry = repeat.entry;
        Erasure erasure = repeat.erasure;
        String message = entry.message();
        if (!erasure.isOfOneEntry()) {
            String until =
                    erasure.before() >= section.end && Erasure.until(message).isEmpty()
                            ? ",\"until\":\"" + Instant.ofEpochMilli(entry.timestamp()) + '"'
                            : "";
            String rest = SELECTION.matcher(message).replaceFirst("");
            message = new Erasure(erasure.streams(), Math.min(erasure.before(), section.end))
                    .message(until + rest.substring(0, rest.lastIndexOf('}')));
        }
        return new Entry(
                entry.offset(),
                entry.epoch(),
                entry.timestamp(),
                0,
                "",
                entry.stream(),
                entry.previous(),
                message,
                entry.kind(),
                entry.writer());
    }
}
