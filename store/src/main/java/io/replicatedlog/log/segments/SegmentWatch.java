package io.replicatedlog.log.segments;

import io.replicatedlog.log.NoSpaceException;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.DiskFile;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds segments that another program has deleted, replaced or shortened. The system keeps a deleted file while it is open, so
 * writes and forces succeed, and the loss would show only at the next start. For the same reason, such a file can be written back.
 *
 * <p>{@link #suspects} needs no lock, but one thread at a time. The other methods need both locks of the {@link SegmentedLog}.
 */
final class SegmentWatch {
    /** A look covers the active segment, and this many others in turn. */
    private static final int SEGMENTS_OF_LOOK = 256;

    private final Disk disk;
    private final Consumer<String> notices;
    private int turn;

    /** The segments whose name leads to their copy. */
    private final Set<Segment> saved = new HashSet<>();

    /** Set from a finding until the files are back. After another failure, the log itself may have removed a file that is still open. */
    private volatile boolean isSaving;

    SegmentWatch(Disk disk, Consumer<String> notices) {
        this.disk = disk;
        this.notices = notices;
    }

    /** Returns whether {@link #check} is due. The log's own changes can raise a suspicion too. */
    boolean suspects(Segments segments) throws IOException {
        disk.requireOwn();
        List<Segment> all = segments.all();
        for (int looks = Math.min(SEGMENTS_OF_LOOK, all.size() - 1); looks > 0; looks--) {
            turn = (turn + 1) % (all.size() - 1);
            if (fault(all.get(turn)).isPresent()) {
                return true;
            }
        }
        return !all.isEmpty() && fault(all.getLast()).isPresent();
    }

    /** @throws IOException if a file of a log without a failure was changed */
    void check(Segments segments) throws IOException {
        isSaving = true;
        disk.requireOwn();
        for (Segment segment : segments.all()) {
            Optional<String> fault = fault(segment);
            if (fault.isPresent()) {
                throw new IOException(
                        fault.get() + ". Exclude the data directory from cleaners and from the rotation of log files");
            }
        }
        isSaving = false;
    }

    /** Needs no lock. */
    boolean hasFinding() {
        return isSaving;
    }

    private Optional<String> fault(Segment segment) throws IOException {
        if (!segment.isInPlace()) {
            return Optional.of("another program has deleted or replaced " + segment.locate(disk)
                    + ". Keep the node running: it writes the file back");
        }
        return segment.isShortened()
                ? Optional.of("another program has shortened " + segment.locate(disk)
                        + ". The node fetches the entries from the other nodes")
                : Optional.empty();
    }

    /** Writes the missing files back after a failed {@link #check}; durable on return. The segments must then be opened again. */
    void save(Segments segments) throws IOException {
        while (isSaving) { // the other program may still be at work
            disk.requireOwn();
            Set<String> names = Set.copyOf(disk.list());
            boolean hasSaved = false;
            for (Segment segment : segments.all()) {
                boolean exists = names.contains(Segment.name(segment.first()));
                if (!exists || !segment.isInPlace() && !saved.contains(segment)) {
                    save(segment, exists);
                    hasSaved = true;
                }
            }
            isSaving = hasSaved;
        }
        saved.clear();
    }

    private void save(Segment segment, boolean isReplaced) throws IOException {
        String name = Segment.name(segment.first());
        try (DiskFile copy = disk.open(Repair.NAME)) {
            segment.copyTo(copy);
            copy.force();
        } catch (NoSpaceException e) {
            disk.delete(Repair.NAME);
            throw new IOException(
                    "no space to write the deleted " + segment.locate(disk)
                            + " back. Free disk space, and keep the node running",
                    e);
        }
        if (isReplaced) {
            disk.rename(
                    name, KeptName.of(disk, "other-" + name.replace(".log", "")).free());
        }
        saved.add(segment);
        disk.rename(Repair.NAME, name);
        notices.accept("Wrote " + segment.locate(disk) + " back from the open file; no entry of it is lost");
    }
}
