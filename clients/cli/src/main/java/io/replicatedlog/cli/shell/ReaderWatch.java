package io.replicatedlog.cli.shell;

import java.io.IOException;
import java.util.Optional;

/**
 * Notices without a write that the reader of standard output has closed its pipe. Java cannot poll a descriptor that it has
 * inherited, but GNU {@code tail} does. Without that program, only the next write notices.
 */
public final class ReaderWatch implements AutoCloseable {

    /** The exit status after SIGPIPE. */
    private static final int BROKEN_PIPE = 141;

    /**
     * The shell becomes {@code tail}, which must not keep the pipe open for longer than this process does. So a second shell ends it
     * when its input from this process closes.
     */
    private static final String SCRIPT = """
            test -p /dev/stdout || exit
            exec 3<&0 </dev/null
            (trap '' HUP INT TERM; read -r _ <&3; kill -9 $$) >/dev/null &
            exec tail -f -s 0.2 /dev/null 3<&-
            """;

    private final Optional<Process> tail;

    public ReaderWatch(Shell shell) {
        this.tail = shell.out() instanceof StandardOutput ? start() : Optional.empty();
    }

    private static Optional<Process> start() {
        try {
            return Optional.of(new ProcessBuilder("/bin/sh", "-c", SCRIPT)
                    .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public boolean isReaderGone() {
        return tail.filter(process -> !process.isAlive() && process.exitValue() == BROKEN_PIPE)
                .isPresent();
    }

    @Override
    public void close() {
        tail.ifPresent(Process::destroy);
    }
}
