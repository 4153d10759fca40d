package io.replicatedlog.backup;

import io.replicatedlog.backup.BackupFile.Content;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The command line for backups, called by scripts and images. Needs no server. */
public final class BackupCommand {

    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    /** Stands for standard output in place of a file name. */
    private static final String STANDARD_OUTPUT = "-";

    /** Saves what one node has, without the confirmation of a majority. */
    private static final String COMMITTED = "--level=committed";

    private BackupCommand() {}

    /**
     * Exits with 0 on success, 1 after a failure with an explanation, and 2 for invalid arguments.
     *
     * @param arguments {@code save [--level=committed] URL FILE}, {@code check FILE} or {@code restore FILE DIRECTORY}
     */
    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    private static int run(String[] given) {
        boolean isConfirmed = !(List.of(given).contains(COMMITTED) && given[0].equals("save"));
        String[] arguments = Stream.of(given)
                .filter(one -> isConfirmed || !one.equals(COMMITTED))
                .toArray(String[]::new);
        String command = arguments.length == 0 ? "" : arguments[0] + "/" + (arguments.length - 1);
        try {
            switch (command) {
                case "save/2" -> save(BackupSource.of(arguments[1], System.getenv("TOKEN"), isConfirmed), arguments[2]);
                case "check/1" -> {
                    Path file = Path.of(arguments[1]);
                    Content content = BackupFile.finished(file, records -> {});
                    System.out.println(holds(arguments[1], content));
                    tellLeftOut(file, content);
                }
                case "restore/2" -> restore(Path.of(arguments[1]), Path.of(arguments[2]));
                default -> {
                    System.err.println(
                            "Usage: save [" + COMMITTED + "] URL FILE | check FILE | restore FILE DIRECTORY");
                    return MISUSED;
                }
            }
            return 0;
        } catch (DamagedBackupException e) {
            System.err.println(arguments[arguments[0].equals("save") ? 2 : 1] + " is " + e.getMessage());
        } catch (IOException | IllegalArgumentException e) {
            System.err.println(explain(e));
        }
        return FAILED;
    }

    private static void save(BackupSource node, String file) throws IOException {
        Save save = new Save(node, ProgressLines.of("Saving"));
        if (file.equals(STANDARD_OUTPUT)) {
            try (OutputStream out = new FileOutputStream(FileDescriptor.out)) {
                System.err.println(holds("The backup", save.to(out)));
            }
        } else {
            System.out.println(holds(file, save.to(Path.of(file))));
        }
    }

    private static void restore(Path file, Path directory) throws IOException {
        Content restored = Restore.run(file, directory, content -> {
            tellLeftOut(file, content);
            RetentionWarning.of(content, System.getenv("REPLICATEDLOG_RETENTION_MS"), System.currentTimeMillis())
                    .ifPresent(System.err::println);
        });
        System.out.println(entries(directory + " now has", restored));
    }

    private static String holds(String file, Content content) {
        return entries(file + " holds", content);
    }

    private static String entries(String what, Content content) {
        return what + " the entries from offset " + content.start() + " to before " + content.end() + " of log "
                + content.log();
    }

    /** @param content up to the last finished part of the file */
    private static void tellLeftOut(Path file, Content content) throws IOException {
        long leftOut = Files.size(file) - content.soundBytes();
        if (leftOut > 0) {
            long end = BackupFile.read(file, records -> {}).map(Content::end).orElse(content.end());
            System.err.println(
                    "The last transfer into " + file + " was interrupted: its " + leftOut + " bytes after byte "
                            + content.soundBytes() + " are ignored"
                            + (end > content.end()
                                    ? ", with the entries from offset " + content.end() + " to before " + end
                                    : ""));
        }
    }

    /** Explains file system failures whose message is only a path. */
    private static String explain(Exception e) {
        if (e instanceof NoSuchFileException missing) {
            return "No such file: " + missing.getFile();
        }
        if (e instanceof AccessDeniedException denied) {
            return "Permission denied: " + denied.getFile();
        }
        return e.getMessage() == null || e.getMessage().isBlank() ? e.toString() : e.getMessage();
    }
}
