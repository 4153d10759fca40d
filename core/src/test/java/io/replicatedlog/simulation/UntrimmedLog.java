package io.replicatedlog.simulation;

import io.replicatedlog.log.Log;
import io.replicatedlog.log.Records;
import java.util.ArrayList;
import java.util.List;

/** The messages of one node's log from offset 0 on. Decodes only records that have changed since the last call. */
final class UntrimmedLog {

    private final Archive archive;
    private Records seen = Records.empty(0);
    private final List<String> messages = new ArrayList<>();

    UntrimmedLog(Archive archive) {
        this.archive = archive;
    }

    /** The messages below an offset. */
    List<String> messages(Log log, long end) {
        long start = log.start();
        Records now = end == start ? Records.empty(start) : log.read(start, (int) (end - start), Integer.MAX_VALUE);
        int differs = seen.bytes().mismatch(now.bytes());
        boolean isLonger = differs < 0 || differs >= seen.sizeInBytes();
        if (!isLonger || seen.first() != start) {
            messages.clear();
            messages.addAll(archive.below(start));
        }
        now.from(messages.size()).forEach(entry -> messages.add(archive.messageOf(entry)));
        seen = now;
        return List.copyOf(messages);
    }
}
