package io.replicatedlog.system.benchmark;

import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityFile;
import io.replicatedlog.identity.Members;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.segments.SegmentedLog;
import io.replicatedlog.system.fixture.LibertyNode;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongFunction;

/** Writes the files of a node with a long history: a log with this number of entries, all committed. */
final class PreparedLog {

    private static final Epoch EPOCH = new Epoch(new UUID(1, 1), 1);
    private static final int AT_ONCE = 1_000;

    private PreparedLog() {}

    /** @param primary the URL of the only member */
    static void write(LibertyNode node, URI primary, long entries, int messageBytes) throws IOException {
        write(node, primary, entries, messageBytes, offset -> "");
    }

    /** @param streamAt the stream of each offset; empty for none */
    static void write(LibertyNode node, URI primary, long entries, int messageBytes, LongFunction<String> streamAt)
            throws IOException {
        String message = "x".repeat(messageBytes);
        write(node, primary, entries, streamAt, offset -> message);
    }

    static void write(
            LibertyNode node, URI primary, long entries, LongFunction<String> streamAt, LongFunction<String> messageAt)
            throws IOException {
        try (Disk disk = new DirectoryDisk(node.data());
                SegmentedLog log = new SegmentedLog(disk, new SegmentedLog.Limits(128 * 1024 * 1024, 0))) {
            IdentityFile.open(disk, true, new UUID(2, 2))
                    .update(identity -> identity.leading(EPOCH, primary, Members.of(List.of(primary)))
                            .complete()
                            .committed(entries));
            while (log.end() < entries) {
                List<Entry> some = new ArrayList<>();
                for (long offset = log.end(); some.size() < AT_ONCE && offset < entries; offset++) {
                    some.add(new Entry(
                            offset,
                            1,
                            1_700_000_000_000L,
                            0,
                            "",
                            streamAt.apply(offset),
                            RecordFormat.UNKNOWN_PREVIOUS,
                            messageAt.apply(offset)));
                }
                log.append(SampleRecords.records(some));
            }
        }
    }
}
