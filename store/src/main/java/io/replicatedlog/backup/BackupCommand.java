package io.replicatedlog.backup;

import io.replicatedlog.log.RetentionAge;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/** The command line for backups in scripts for earlier releases. Needs no server and no library. */
public final class BackupCommand {

    private static final int FAILED = 1;
    private static final int MISUSED = 2;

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

    static int run(String[] given) {
        boolean isConfirmed = !(List.of(given).contains(COMMITTED) && given[0].equals("save"));
        String[] arguments = Stream.of(given)
                .filter(one -> isConfirmed || !one.equals(COMMITTED))
                .toArray(String[]::new);
        String command = arguments.length == 0 ? "" : arguments[0] + "/" + (arguments.length - 1);
        Backups backups = new Backups(
                System.in,
                new FileOutputStream(FileDescriptor.out),
                System.out::println,
                System.err::println,
                System.err::println,
                state -> {});
        try {
            switch (command) {
                case "save/2" ->
                    backups.save(
                            () -> BackupSource.of(arguments[1], System.getenv("TOKEN"), isConfirmed), arguments[2]);
                case "check/1" -> backups.check(arguments[1]);
                case "restore/2" ->
                    backups.restore(
                            arguments[1],
                            FileNames.path(arguments[2]),
                            RetentionAge.ofEnvironment(System.getenv()).orElse(null));
                default -> {
                    System.err.println(
                            "Usage: save [" + COMMITTED + "] URL FILE | check FILE | restore FILE DIRECTORY");
                    return MISUSED;
                }
            }
            return 0;
        } catch (IOException | IllegalArgumentException e) {
            System.err.println(Backups.explain(e));
            return FAILED;
        }
    }
}
