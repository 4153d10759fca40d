package io.replicatedlog.backup;

import io.replicatedlog.identity.Lineage;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The logs in the directory of an archive: the first one, and those that restores have forked from it. No part changes at a fork. Each
 * log is an {@link Archive} of its own parts, and of its ancestors' parts up to the forks. Immutable.
 */
final class ArchivedLogs {

    private final Path path;
    private final List<PartFile> parts;
    private final List<Gap> gaps;

    /** The oldest first; none while the archive has had only one log. */
    private final List<LineageFile> changes;

    private final Map<UUID, Lineage> lineages;

    /** A file in which runs keep what they know of a log. It may be an ancestor's, and then holds only below an offset. */
    record State(Path file, UUID log, long before) {}

    private ArchivedLogs(
            Path path, List<PartFile> parts, List<Gap> gaps, List<LineageFile> changes, Map<UUID, Lineage> lineages) {
        this.path = path;
        this.parts = parts;
        this.gaps = gaps;
        this.changes = changes;
        this.lineages = lineages;
    }

    /** A backup file, as one part. */
    static ArchivedLogs of(PartFile all, Lineage lineage) {
        return new ArchivedLogs(
                all.file(),
                List.of(all),
                List.of(new Gap(all.log(), 0, all.from())),
                List.of(),
                Map.of(all.log(), lineage));
    }

    /** @throws ArchiveException if a part is of a log that shares no history with the others */
    static ArchivedLogs in(Path directory) throws IOException {
        // A listing during a merge can miss the new part and the deleted ones; the next one has the new part.
        List<Path> files = Stream.concat(list(directory).stream(), list(directory).stream())
                .distinct()
                .sorted()
                .toList();
        List<PartFile> parts =
                files.stream().flatMap(file -> PartFile.parse(file).stream()).toList();
        List<LineageFile> changes = new ArrayList<>();
        Map<UUID, Lineage> lineages = new TreeMap<>();
        for (Path file : files) {
            LineageFile.read(file).ifPresent(changes::add);
        }
        changes.forEach(change -> lineages.put(change.log(), change.lineage()));
        for (PartFile part : parts.reversed()) {
            if (!lineages.containsKey(part.log())) {
                lineageIn(part).ifPresent(lineage -> lineages.put(part.log(), lineage));
            }
        }
        parts.forEach(part -> lineages.putIfAbsent(part.log(), Lineage.NONE));
        List<Gap> gaps =
                files.stream().flatMap(file -> Gap.parse(file).stream()).toList();
        ArchivedLogs logs = new ArchivedLogs(directory, parts, gaps, changes, lineages);
        logs.requireRelated();
        return logs;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        }
    }

    /** Empty for a damaged part, or one that was merged meanwhile. A read of it names the fault. */
    private static Optional<Lineage> lineageIn(PartFile part) throws IOException {
        try (FileChannel file = FileChannel.open(part.file())) {
            return Optional.of(Part.read(Channels.newInputStream(file)))
                    .filter(header -> header.log().equals(part.log()))
                    .map(Part::lineage);
        } catch (DamagedBackupException | NoSuchFileException _) {
            return Optional.empty();
        }
    }

    private void requireRelated() throws ArchiveException {
        UUID most = parts.stream()
                .collect(Collectors.groupingBy(PartFile::log, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
        for (PartFile part : parts) {
            if (!part.log().equals(most) && shared(part.log(), most).isEmpty()) {
                throw new ArchiveException(part.file() + " is a part of another log; the other parts are of log " + most
                        + ". Give each log a directory of its own");
            }
        }
    }

    /** The offset below which two of the logs have the same entries; empty for unrelated ones. */
    OptionalLong shared(UUID log, UUID other) {
        return lineages.get(log).sharedWith(log, lineages.get(other), other);
    }

    Path path() {
        return path;
    }

    /** The parts of all logs, as they are stored. */
    List<PartFile> parts() {
        return parts;
    }

    Set<UUID> ids() {
        return lineages.keySet();
    }

    /** Empty for a log that the archive does not know. */
    Optional<Lineage> lineageOf(UUID log) {
        return Optional.ofNullable(lineages.get(log));
    }

    /** These logs, and one that has no file yet. */
    ArchivedLogs with(UUID log, Lineage lineage) {
        Map<UUID, Lineage> all = new TreeMap<>(lineages);
        all.put(log, lineage);
        return new ArchivedLogs(path, parts, gaps, changes, all);
    }

    List<LineageFile> changes() {
        return changes;
    }

    /** The last time that the archive has continued with a log; empty if it has had no other. */
    Optional<LineageFile> changeTo(UUID log) {
        return changes.reversed().stream()
                .filter(change -> change.log().equals(log))
                .findFirst();
    }

    /** The log that was backed up last. Empty without a part. */
    Optional<Archive> latest() {
        return Stream.concat(changes.reversed().stream().map(LineageFile::log), oldestFirst().reversed().stream())
                .flatMap(log -> archiveOf(log).stream())
                .findFirst();
    }

    private List<UUID> oldestFirst() {
        return ids().stream()
                .sorted(Comparator.comparingInt(log -> lineages.get(log).forks().size()))
                .toList();
    }

    /** Each log of which the archive has entries. */
    List<Archive> all() {
        return oldestFirst().stream().flatMap(log -> archiveOf(log).stream()).toList();
    }

    /** Empty if no part has an entry of the log. */
    Optional<Archive> archiveOf(UUID log) {
        if (!lineages.containsKey(log)) {
            return Optional.empty();
        }
        // A descendant's parts do not count, even below its fork, because they may lack what only that log has erased.
        Lineage own = lineages.get(log).forked(log, Long.MAX_VALUE);
        List<PartFile> used = parts.stream()
                .filter(part -> part.from() < own.forkFrom(part.log()).orElse(0))
                .map(part -> part.before(own.forkFrom(part.log()).orElseThrow()))
                .toList();
        List<Gap> accepted = gaps.stream()
                .filter(gap -> gap.from() < own.forkFrom(gap.log()).orElse(0))
                .toList();
        return used.isEmpty()
                ? Optional.empty()
                : Optional.of(new Archive(this, log, used, accepted, Optional.empty()));
    }

    /** The name of a log's {@link State}. Only those of the archive's first log lack its id. */
    String stateName(UUID log, String name) {
        boolean isFirst = changes.isEmpty()
                ? ids().isEmpty() || oldestFirst().getFirst().equals(log)
                : changes.getFirst().log().equals(log);
        return isFirst ? name : name + "-" + log;
    }

    /** The log's own file, or else that of its nearest ancestor. */
    Optional<State> state(UUID log, String name) {
        return lineages.get(log).forked(log, Long.MAX_VALUE).forks().reversed().stream()
                .map(fork -> new State(path.resolve(stateName(fork.logId(), name)), fork.logId(), fork.offset()))
                .filter(state -> Files.exists(state.file()))
                .findFirst();
    }
}
