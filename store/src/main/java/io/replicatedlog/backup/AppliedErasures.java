package io.replicatedlog.backup;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * How far erasures have reached every part that an archive ever had, from the file {@code .applied}. It tells whether parts that were
 * moved elsewhere still have erased messages.
 *
 * @param before all erasures below this offset are applied
 * @param waitingFrom the first offset of the first part with a later erasure; {@code Long.MAX_VALUE} for none
 */
record AppliedErasures(long before, long waitingFrom) {

    private static final String FILE = ".applied";

    static AppliedErasures of(Archive archive) throws IOException {
        Optional<ArchivedLogs.State> state = archive.logs().state(archive.log(), FILE);
        List<String> lines = state.isPresent() ? ArchiveWriter.lines(state.get().file()) : List.of();
        List<Long> numbers = lines.stream()
                .filter(line -> line.matches("[0-9]{1,18}"))
                .map(Long::valueOf)
                .toList();
        return new AppliedErasures(
                numbers.isEmpty() ? 0 : Math.min(numbers.getFirst(), state.get().before()),
                numbers.size() < 2 || numbers.get(1) >= state.get().before() ? Long.MAX_VALUE : numbers.get(1));
    }

    /** Returns whether a part has left the archive before its erasures were applied. */
    boolean waitsOutside(Archive archive) {
        return waitingFrom < archive.start() && archive.lacksFirstParts();
    }

    /** @param end all erasures below it are applied too */
    AppliedErasures until(long end, Archive archive) {
        long applied = Math.min(Math.max(before, Math.min(end, archive.erasuresEnd())), archive.end());
        return waitsOutside(archive)
                ? this
                : new AppliedErasures(
                        applied,
                        archive.parts().stream()
                                .filter(part -> part.erasures() > 0 && part.end() > applied)
                                .mapToLong(PartFile::from)
                                .findFirst()
                                .orElse(Long.MAX_VALUE));
    }

    void store(ArchiveWriter writer) throws IOException {
        writer.store(
                writer.state(FILE),
                waitingFrom == Long.MAX_VALUE ? List.of("" + before) : List.of("" + before, "" + waitingFrom));
    }
}
