package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.node.NodeProcess;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The entry of {@code replicated-log.jar}. */
public final class Main {

    static final String CONFIG = "--config";

    private Main() {}

    /** Runs a command, or a node. */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length == 0) {
            System.exit(NodeProcess.run(System.getenv()));
            return;
        }
        if (arguments.length == 2 && arguments[0].equals(CONFIG)) {
            System.exit(NodeProcess.run(arguments[1]));
            return;
        }
        if (arguments.length == 1 && arguments[0].startsWith(CONFIG + "=")) {
            System.exit(NodeProcess.run(arguments[0].substring(CONFIG.length() + 1)));
            return;
        }
        Shell shell = Shell.ofProcess();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> shell.ending().stop(shell::complain), "stop-command"));
        int status = Program.run(shell, arguments);
        if (shell.ending().claim()) {
            // The commands have closed everything. An orderly exit would wait 0.3 s for the thread of the HTTP client.
            Runtime.getRuntime().halt(status);
        }
    }

    static String version() {
        try (InputStream in = Main.class.getResourceAsStream("version.txt")) {
            return new String(in.readAllBytes(), UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
