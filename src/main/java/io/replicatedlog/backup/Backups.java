package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import io.replicatedlog.log.Records;
import java.io.BufferedOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The operator's tasks with backups, and their reports. The file {@code -} is standard input or output.
 *
 * @param in standard input
 * @param out standard output, for a backup
 * @param results receives lines for standard output
 * @param notes receives lines for standard error
 * @param progress receives a line every few seconds
 */
public record Backups(
        InputStream in, OutputStream out, Consumer<String> results, Consumer<String> notes, Consumer<String> progress) {

    public static final String STANDARD = "-";

    /** Creates or extends a backup. */
    public void save(BackupSource node, String file) throws IOException {
        Save save = new Save(node, progress("Saving"));
        try {
            if (file.equals(STANDARD)) {
                notes.accept(holds(file, save.to(out)));
            } else {
                results.accept(holds(file, save.to(Path.of(file))));
            }
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
    }

    /** Checks every byte of a backup. */
    public void check(String file) throws IOException {
        BackupFile.Reader reader = progress("Checking")::accept;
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

    /** @param retentionMs the setting of the node; {@code null} for none */
    public void restore(String file, Path directory, String retentionMs) throws IOException {
        Consumer<Content> warning = content -> RetentionWarning.of(content, retentionMs, System.currentTimeMillis())
                .ifPresent(notes);
        Content restored;
        try {
            if (isStream(file)) {
                try (InputStream stream = open(file)) {
                    restored = Restore.run(stream, directory, progress("Restoring"));
                }
                warning.accept(restored);
            } else {
                Restore.Announcement announcement = content -> {
                    tellLeftOut(Path.of(file), content);
                    warning.accept(content);
                };
                restored = Restore.run(Path.of(file), directory, announcement, progress("Restoring"));
            }
        } catch (DamagedBackupException e) {
            throw named(file, e);
        }
        results.accept(entries(directory + " now has", restored));
    }

    /** Writes the intact entries of a data directory to a new backup, and lists the others. */
    public void salvage(Path directory, String file) throws IOException {
        boolean isStandard = file.equals(STANDARD);
        Salvage.Result result = isStandard ? salvage(directory, out) : salvage(directory, Path.of(file));
        Consumer<String> lines = isStandard ? notes : results;
        lines.accept(holds(file, result.content()));
        result.lost().forEach(lines);
    }

    private static Salvage.Result salvage(Path directory, Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " exists; name a new file");
        }
        try (OutputStream backup = new FileTail(file, 0)) {
            return salvage(directory, backup);
        } catch (IOException e) {
            Files.deleteIfExists(file);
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
        return file.equals(STANDARD) || Files.exists(Path.of(file)) && !Files.isRegularFile(Path.of(file));
    }

    private InputStream open(String file) throws IOException {
        return file.equals(STANDARD) ? in : new FileInputStream(file);
    }

    private Consumer<Records> progress(String what) {
        return new ProgressLines(what, System::currentTimeMillis, progress);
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
        if (e instanceof NoSuchFileException missing) {
            return "No such file: " + missing.getFile();
        }
        if (e instanceof AccessDeniedException denied) {
            return "Permission denied: " + denied.getFile();
        }
        return e.getMessage() == null || e.getMessage().isBlank() ? e.toString() : e.getMessage();
    }
}
