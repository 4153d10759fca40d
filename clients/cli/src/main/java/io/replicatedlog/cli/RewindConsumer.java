package io.replicatedlog.cli;

import io.replicatedlog.cli.calls.AdminCalls;
import io.replicatedlog.cli.shell.Shell;
import io.replicatedlog.client.Feed;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.Level;
import io.replicatedlog.client.LogClient;
import io.replicatedlog.client.consumer.Consumers;
import java.time.OffsetDateTime;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "rewind",
        description = "Move the position of a consumer, also while it runs, and raise its generation.")
final class RewindConsumer extends ConsumerChange {

    @Option(names = "--to", paramLabel = "OFFSET", description = "The next offset to handle, start or end.")
    String to;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Handle the entries from this time on, such as 2026-12-24T18:00:00Z.")
    OffsetDateTime since;

    @Option(
            names = "--streams",
            paramLabel = "STREAMS",
            description = "What the consumer reads from now on. Needed if it has no position.")
    String streams;

    RewindConsumer(Shell shell) {
        super(shell);
    }

    @Override
    String change(LogClient log) {
        long offset = target().applyAsLong(log);
        Consumers consumers = new Consumers(log);
        shell.ending().reached(AdminCalls.UNKNOWN_OUTCOME);
        long generation = streams == null ? consumers.rewind(name, offset) : consumers.rewind(name, streams, offset);
        return name + " continues at offset " + offset + ", in generation " + generation;
    }

    private ToLongFunction<LogClient> target() {
        if ((to == null) == (since == null)) {
            throw connection.misuse("Give either --to or --since");
        }
        if (since != null) {
            return this::firstSince;
        }
        return switch (to) {
            case "start" -> log -> ends(log).start();
            case "end" -> log -> ends(log).committed();
            default -> {
                if (!to.matches("[0-9]{1,18}")) {
                    throw connection.misuse("--to must be an offset, start or end");
                }
                yield log -> Long.parseLong(to);
            }
        };
    }

    /** Every feed knows the ends and the times of the log, and the consumer's own token may read this one. */
    private Feed positions(LogClient log) {
        return log.feed("consumer:" + name);
    }

    private FeedPage ends(LogClient log) {
        return positions(log).readEnd(Level.LINEARIZABLE).toCompletableFuture().join();
    }

    private long firstSince(LogClient log) {
        long offset = positions(log)
                .find(since.toInstant(), Level.LINEARIZABLE)
                .toCompletableFuture()
                .join()
                .offset();
        return offset < 0 ? ends(log).start() : offset;
    }
}
