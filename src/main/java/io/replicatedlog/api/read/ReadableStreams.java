package io.replicatedlog.api.read;

import io.replicatedlog.access.Rights;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.syntax.StreamPattern;
import java.util.ArrayList;
import java.util.List;

/** Lists the streams that a token may read. It asks the index only about those, however many others there are. */
record ReadableStreams(Index index, Rights rights) {

    /** Lists all streams with a prefix, in the order of their names, after the name {@code after}. */
    interface Index {
        List<StreamSummary> list(String prefix, String after, int most);
    }

    List<StreamSummary> list(String prefix, String after, int most) {
        List<StreamSummary> found = new ArrayList<>();
        for (StreamPattern pattern : rights.readablePatterns()) {
            String start = pattern.start();
            String last = found.isEmpty() ? after : found.getLast().name();
            if (found.size() == most) {
                break;
            } else if (pattern.isPrefix() && (start.startsWith(prefix) || prefix.startsWith(start))) {
                addAll(start.length() > prefix.length() ? start : prefix, last, most, found);
            } else if (start.startsWith(prefix)) {
                index.list(start, last, 1).stream()
                        .filter(first -> first.name().equals(start))
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Skips the streams of consumers that the token may not read. */
    private void addAll(String prefix, String after, int most, List<StreamSummary> found) {
        for (String last = after; found.size() < most; ) {
            List<StreamSummary> page = index.list(prefix, last, most);
            page.stream()
                    .filter(stream -> rights.reads(stream.name()))
                    .limit(most - found.size())
                    .forEach(found::add);
            if (page.size() < most) {
                return;
            }
            last = page.get(most - 1).name();
        }
    }
}
