package io.replicatedlog.cli.consume;

import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.consumer.LogConsumer;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Writes a consumer's log lines to standard error until it is closed. The command itself reports a failure that ends the consumer. */
public final class ConsumerLines extends Handler implements AutoCloseable {

    private final Logger logger = Logger.getLogger(LogConsumer.class.getName());
    private final Shell shell;

    public ConsumerLines(Shell shell) {
        this.shell = shell;
        logger.addHandler(this);
    }

    @Override
    public void publish(LogRecord line) {
        if (Level.WARNING.equals(line.getLevel())) {
            shell.complain(line.getMessage());
        } else if (Level.INFO.equals(line.getLevel())) {
            shell.progress(line.getMessage()); // cron sends a mail for any output
        }
    }

    @Override
    public void flush() {
        // Each line is written at once.
    }

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
