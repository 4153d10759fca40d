package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.node.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** The entry of {@code replicated-log.jar}. */
public final class Main {

    private Main() {}

    /** Runs a command, or without arguments a node. */
    public static void main(String[] arguments) throws InterruptedException {
        if (arguments.length == 0) {
            System.exit(NodeProcess.run());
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
