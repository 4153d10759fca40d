package io.replicatedlog.backup;

import io.replicatedlog.age.Ages;
import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.RetentionAge;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The operator's tasks with backups, and their reports. The file {@code -} is standard input or output.
 *
 * @param in standard input
 * @param out standard output, for a backup
 * @param results receives lines for standard output
 * @param notes receives lines for standard error
 * @param progress receives a line every few seconds
 * @param reached receives a description of what a sudden end would leave behind, whenever that changes
 */
public record Backups(
        InputStream in,
        OutputStream out,
        Consumer<String> results,
        Consumer<String> notes,
        Consumer<String> progress,
        Consumer<String> reached) {

    public static final String STANDARD = "-";

    /**
     * Creates or extends a backup.
     *
     * @param node called once a pipe is open, so that its reader also ends if no node answers
     */
    public void save(Supplier<BackupSource> node, String file) throws IOException {
        Target target = Target.of(file);
        String advice = target == Target.FILE ? "; the next backup continues " + file : "";
        Consumer<Records> saving = progress("Saving")
                .andThen(records -> reached.accept("the backup is interrupted at offset " + records.first() + advice));
        reached.accept("no entry was saved");
        if (target == Target.FILE) {
            BackupSource source = node.get();
            BackupRun run = new BackupRun(source, notes);
            Save save = new Save(source, saving);
            run.attempt(() -> extend(save, file, run));
            run.finish(save.hasBegun());
            return;
        }
        BackupRun run;
        try (Outlet outlet = outlet(target, file)) {
            BackupSource source = node.get();
            run = new BackupRun(source, target.receivesErrors() ? note -> {} : notes);
            run.attempt(() -> send(new Save(source, saving), file, outlet, run));
        }
        run.finish(true);
    }

    private void extend(Save save, String file, BackupRun run) throws IOException {
        Path path = Path.of(file);
        boolean isExtended = Files.exists(path) && Files.size(path) > 0;
        Content content;
        try {
            content = save.to(path);
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
        run.stored(content.log(), content.end());
        reached.accept("the backup is complete");
        results.accept(holds(file, content));
        if (isExtended && Archive.open(path).hasErasedMessages(progress("Finding erased messages"))) {
            throw new IOException("The new entries are saved, but " + file
                    + " keeps messages that were erased since, because a file only grows. Once you are sure of those"
                    + " erasures, run copy " + file
                    + " archive/, delete the file, and back up to archive/ from then on");
        }
    }

    private void send(Save save, String file, Outlet outlet, BackupRun run) throws IOException {
        Content content;
        try {
            content = save.to(outlet);
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
        if (!Target.isDiscarded(file)) {
            run.stored(content.log(), content.end());
        }
        if (!Target.of(file).receivesErrors()) {
            notes.accept(holds(STANDARD, content));
        }
    }

    private Outlet outlet(Target target, String file) throws IOException {
        return target == Target.PIPE ? new Outlet(new FileOutputStream(file), true) : new Outlet(out, false);
    }

    /** Checks every byte of a backup. */
    public void check(String file) throws IOException {
        reached.accept("no entry was checked");
        BackupFile.Reader reader = progress("Checking")
                        .andThen(records -> reached.accept("the backup is checked only before offset " + records.end()))
                ::accept;
        try {
            if (isStream(file)) {
                try (InputStream stream = open(file)) {
                    BackupReader backup =
                            new BackupReader(stream, Optional.empty(), reader, OutputStream.nullOutputStream());
                    results.accept(holds(file, backup.readWhole()));
                }
            } else {
                Content content = BackupFile.finished(Path.of(file), reader);
                results.accept(holds(file, content));
                tellLeftOut(Path.of(file), content);
            }
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
    }

    /** @param retention the setting of the node; {@code null} for none */
    public void restore(String file, Path directory, RetentionAge retention) throws IOException {
        Consumer<Content> warning =
                content -> RetentionWarning.of(content, Ages.NONE, retention, System.currentTimeMillis())
                        .ifPresent(notes);
        reached.accept("no entry was restored");
        Consumer<Records> restoring = restoring(directory);
        Content restored;
        try {
            if (isStream(file)) {
                try (InputStream stream = open(file)) {
                    restored = Restore.run(stream, directory, restoring);
                }
                warning.accept(restored);
            } else {
                Restore.Announcement announcement = content -> {
                    tellLeftOut(Path.of(file), content);
                    warning.accept(content);
                };
                restored = Restore.run(Path.of(file), directory, announcement, restoring);
            }
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
        restored(directory, restored);
    }

    Consumer<Records> restoring(Path directory) {
        return progress("Restoring")
                .andThen(records -> reached.accept("the restore is interrupted at offset " + records.end() + "; empty "
                        + directory + " before the next one"));
    }

    void restored(Path directory, Content restored) {
        reached.accept("the restore is complete");
        results.accept(entries(directory + " now has", restored));
    }

    /** Writes the intact entries of a data directory to a new backup, and lists the others. */
    public void salvage(Path directory, String file) throws IOException {
        Target target = Target.of(file);
        if (target.receivesErrors()) {
            throw new IOException("The list of lost entries would spoil the backup; redirect standard error elsewhere");
        }
        reached.accept("the backup is incomplete");
        Salvage.Result result;
        if (target == Target.FILE) {
            result = salvage(directory, Path.of(file));
        } else {
            try (Outlet outlet = outlet(target, file)) {
                result = salvage(directory, outlet);
            }
        }
        reached.accept("the backup is complete, but the list of lost entries is not");
        Consumer<String> lines = target == Target.FILE ? results : notes;
        lines.accept(holds(target == Target.FILE ? file : STANDARD, result.content()));
        result.lost().forEach(lines);
    }

    private static Salvage.Result salvage(Path directory, Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " exists; name a new file");
        }
        FileTail backup = new FileTail(file, 0, 0);
        try (backup) {
            return salvage(directory, backup);
        } catch (IOException e) {
            backup.discard();
            throw e;
        }
    }

    private static Salvage.Result salvage(Path directory, OutputStream backup) throws IOException {
        OutputStream buffered = new BufferedOutputStream(backup);
        Salvage.Result result = Salvage.run(directory, buffered);
        buffered.flush();
        return result;
    }

    /** A pipe can be read only once. */
    private static boolean isStream(String file) {
        return file.equals(STANDARD) || Files.exists(FileNames.path(file)) && !Files.isRegularFile(Path.of(file));
    }

    private InputStream open(String file) throws IOException {
        return file.equals(STANDARD) ? in : new FileInputStream(file);
    }

    Consumer<Records> progress(String what) {
        ProgressLines lines = new ProgressLines(progress);
        return records -> lines.offer(what, records);
    }

    private static IOException named(String file, DamagedBackupException damage) {
        return new IOException(name(file) + " is " + damage.getMessage(), damage);
    }

    private static String name(String file) {
        return file.equals(STANDARD) ? "The backup" : file;
    }

    private static String holds(String file, Content content) {
        return entries(name(file) + " holds", content);
    }

    private static String entries(String what, Content content) {
        return what + " the entries from offset " + content.start() + " to before " + content.end() + " of log "
                + content.log();
    }

    /** @param content up to the last finished part of the file */
    private void tellLeftOut(Path file, Content content) throws IOException {
        long leftOut = Files.size(file) - content.soundBytes();
        if (leftOut > 0) {
            long end = BackupFile.read(file, records -> {}).map(Content::end).orElse(content.end());
            notes.accept("The last transfer into " + file + " was interrupted: its " + leftOut + " bytes after byte "
                    + content.soundBytes() + " are ignored"
                    + (end > content.end()
                            ? ", with the entries from offset " + content.end() + " to before " + end
                            : ""));
        }
    }

    /** Explains file system failures whose message is only a path. */
    public static String explain(Throwable e) {
        return switch (e) {
            case NoSuchFileException missing -> "No such file: " + missing.getFile();
            case AccessDeniedException denied -> "Permission denied: " + denied.getFile();
            case FileAlreadyExistsException taken
            when taken.getReason() == null -> "A file is in the way: " + taken.getMessage();
            case NotDirectoryException file -> "Not a directory: " + file.getFile();
            default -> e.getMessage() == null || e.getMessage().isBlank() ? e.toString() : e.getMessage();
        };
    }
}
