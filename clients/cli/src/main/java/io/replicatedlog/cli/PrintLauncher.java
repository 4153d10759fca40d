package io.replicatedlog.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.replicatedlog.cli.node.ProgramFiles;
import io.replicatedlog.cli.shell.CommandFailure;
import io.replicatedlog.cli.shell.Lines;
import io.replicatedlog.cli.shell.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "launcher", description = "Print a shell script that runs this jar with the cache of train.")
final class PrintLauncher implements Callable<Integer> {

    private static final String FINDER = "/wlp/usr/servers/replicated-log/aot-cache.sh";

    /** Java would report a stale cache on standard output. It would pass these options on to a node, which has its own cache. */
    private static final String END = """
            case ${1-} in '' | --config*) cache= ;; *) cache=$(aot_cache "$jar" commands) ;; esac
            [ -n "$cache" ] || exec java -jar "$jar" "$@"
            exec java -XX:+IgnoreUnrecognizedVMOptions -XX:AOTCache="$cache" -Xlog:aot=off,cds=off -jar "$jar" "$@\"""";

    private final Shell shell;

    PrintLauncher(Shell shell) {
        this.shell = shell;
    }

    @Override
    public Integer call() throws IOException {
        // As given, so that the script follows a symbolic link to the next release.
        Path jar = ProgramFiles.givenJar();
        try (InputStream finder = PrintLauncher.class.getResourceAsStream(FINDER);
                Lines out = shell.lines(false)) {
            if (finder == null) {
                throw new CommandFailure("Only replicated-log.jar needs a launcher");
            }
            out.write("#!/bin/sh\njar='" + jar.toString().replace("'", "'\\''") + "'\n"
                    + new String(finder.readAllBytes(), UTF_8) + END);
        }
        return 0;
    }
}
