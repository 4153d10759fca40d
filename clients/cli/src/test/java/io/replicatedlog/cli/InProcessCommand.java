package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.shell.Shell;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Map;

/** The result of a command that has run in this process, with its output and its errors. */
public record InProcessCommand(int status, String output) {

    public static InProcessCommand run(String url, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Shell shell =
                new Shell(InputStream.nullInputStream(), out, out, Map.of("REPLICATEDLOG_URL", url), any -> false);
        return new InProcessCommand(Program.run(shell, arguments), out.toString(UTF_8));
    }
}
