package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.cli.shell.Shell;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.logging.Logger;

/**
 * A command of {@code replicated-log} that runs in the test's JVM, which saves a launch. Use the jar for a command that keeps running, or
 * whose signals, heap or working directory matter.
 */
public final class EmbeddedCommand {

    private final String[] arguments;
    private final Map<String, String> environment = new HashMap<>();
    private String typed = "";

    public EmbeddedCommand(String... arguments) {
        this.arguments = arguments.clone();
    }

    /** The same arguments and environment as those of a launch of the jar. */
    public static EmbeddedCommand embedded(io.replicatedlog.system.fixture.Program jar) {
        List<String> words = jar.command();
        assertThat(words).contains("-jar");
        EmbeddedCommand command = new EmbeddedCommand(
                words.subList(words.indexOf("-jar") + 2, words.size()).toArray(String[]::new));
        command.environment.putAll(jar.environment());
        return command;
    }

    public EmbeddedCommand with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    /** Runs the command on a terminal, where an operator types this line. */
    public EmbeddedCommand typing(String line) {
        typed = line + "\n";
        return this;
    }

    /** Runs the command, which must succeed, and returns its output and its errors. */
    public String output() {
        return output(0);
    }

    public String output(int status) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Shell shell = new Shell(
                new ByteArrayInputStream(typed.getBytes(UTF_8)), out, out, environment, any -> !typed.isEmpty());
        int actual = Program.run(shell, arguments);
        Logger.getLogger("io.replicatedlog").setUseParentHandlers(true); // a command silences the libraries
        assertThat(actual).as("%s: %s", arguments[0], out.toString(UTF_8)).isEqualTo(status);
        return out.toString(UTF_8);
    }
}
