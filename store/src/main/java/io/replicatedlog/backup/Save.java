package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Records;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Fetches a backup from a node, or the part that a file or an archive lacks. Resumes an interrupted transfer. Not thread-safe. */
final class Save {

    private final BackupSource node;
    private final Consumer<Records> progress;
    private boolean hasBegun;

    @FunctionalInterface
    private interface Receiver {
        void receive(Content before, Records records) throws IOException;
    }

    /** @param progress receives all records as they arrive */
    Save(BackupSource node, Consumer<Records> progress) {
        this.node = node;
        this.progress = progress;
    }

    /**
     * Extends the file, or creates it. Only checked bytes are appended.
     *
     * @return the contents of the file now
     * @throws DamagedBackupException if the file is damaged, or the node does not send a backup
     * @throws IOException if the file is of another log, or the node refuses, does not answer or breaks off before the
     *     end
     */
    Content to(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(folder)) {
            throw new IOException("There is no folder " + folder + "; create it first");
        }
        long size = Files.exists(file) ? Files.size(file) : 0;
        if (size > 0 && size < Integer.BYTES && !Part.mayBeginWith(Files.readAllBytes(file))) {
            throw DamagedBackupException.at(0, "there is neither a record nor a part");
        }
        // An empty backup is replaced, because it fits no particular log or offset.
        Optional<Content> before = Files.exists(file)
                ? BackupFile.read(file, records -> {}).filter(content -> !content.isEmpty())
                : Optional.empty();
        if (before.isPresent()) {
            requireSameLog(file, before.get().log());
        }
        try (OutputStream out =
                new FileTail(file, before.map(Content::soundBytes).orElse(0L), size)) {
            return fetch(before, out, (held, records) -> {});
        }
    }

    /**
     * Writes the whole log to a stream.
     *
     * @throws IOException as {@link #to}; the stream then has an interrupted backup
     */
    Content to(OutputStream out) throws IOException {
        return fetch(Optional.empty(), out, (held, records) -> {});
    }

    /** @param start the first offset of the log */
    static void requireNoGap(Archive found, long start) throws ArchiveException {
        if (start > found.end()) {
            throw new ArchiveException(
                    "The log has trimmed " + new Gap(found.log(), found.end(), start).entries() + ", which " + found
                            + " lacks, with any erasures among them; to continue with that gap, use --accept-gap");
        }
    }

    /**
     * Adds to an archive what it lacks.
     *
     * @param start the first offset of the log; ignored for a new archive
     * @param acceptsGaps whether to continue although entries were trimmed
     * @return the log and the end of the archive
     */
    Content to(ArchiveWriter archive, Path directory, long start, boolean acceptsGaps) throws IOException {
        Optional<Content> before = Optional.empty();
        if (archive.found().isPresent()) {
            Archive found = archive.found().get();
            if (!acceptsGaps) {
                requireNoGap(found, start);
            }
            before = start > found.end() ? Optional.empty() : Optional.of(found.tail());
        }
        Content content = fetch(before, OutputStream.nullOutputStream(), (held, records) -> {
            if (archive.found()
                    .filter(found -> !found.log().equals(held.log()) || records.first() < archive.end())
                    .isPresent()) {
                throw new IOException("The log was replaced during the backup; " + directory + " is unchanged");
            }
            if (records.first() > archive.end()) {
                archive.accept(new Gap(held.log(), archive.end(), records.first()));
            }
            archive.add(held.log(), held.lineage(), held.lastEpoch(), records);
        });
        archive.finish();
        return content;
    }

    /** Returns whether the target was accepted, and the node was asked for entries. */
    boolean hasBegun() {
        return hasBegun;
    }

    private void requireSameLog(Path file, UUID log) throws IOException {
        Optional<UUID> present = node.log();
        if (present.filter(id -> !id.equals(log)).isPresent()) {
            throw new IOException(file + " is a backup of another log, " + log + "; " + node.url() + " has log "
                    + present.get() + ", as after a restore or a wipe. Keep this file, and save the log to a new one");
        }
    }

    /** Resumes the transfer as long as each attempt brings more entries. */
    private Content fetch(Optional<Content> before, OutputStream out, Receiver receiver) throws IOException {
        hasBegun = true;
        Optional<Content> held = before;
        while (true) {
            BackupReader[] reader = new BackupReader[1];
            try (InputStream in = new BufferedInputStream(node.open(held))) {
                if (held.isPresent()) {
                    requireSameHistory(in, held.get());
                }
                BackupFile.Reader passOn = records -> {
                    progress.accept(records);
                    receiver.receive(reader[0].content().orElseThrow(), records);
                };
                reader[0] = new BackupReader(in, held, passOn, out);
                reader[0].read();
            } finally {
                out.flush();
            }
            BackupReader part = reader[0];
            Optional<Content> now = part.content();
            if (part.finished().isPresent()) {
                return now.orElseThrow();
            }
            if (end(now).equals(end(held))) {
                throw new IOException(node.url()
                        + " broke off without sending more entries. The file keeps the earlier ones; run this"
                        + " command again");
            }
            held = now;
        }
    }

    /** Looks at the beginning of the answer, without consuming it. The reader would take another history for damage. */
    private void requireSameHistory(InputStream answer, Content held) throws IOException {
        answer.mark(Integer.MAX_VALUE);
        Optional<Part> header;
        try {
            header = Optional.of(Part.read(answer));
        } catch (DamagedBackupException _) {
            header = Optional.empty(); // the reader tells damage from an interruption
        }
        answer.reset();
        answer.mark(0);
        if (header.filter(part -> part.log().equals(held.log())
                        && part.from() == held.end()
                        && part.previousEpoch() != held.lastEpoch())
                .isPresent()) {
            throw new IOException(node.reverted(held.end()));
        }
    }

    private static Optional<Long> end(Optional<Content> content) {
        return content.map(Content::end);
    }
}
