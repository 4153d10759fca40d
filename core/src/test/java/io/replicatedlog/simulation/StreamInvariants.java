package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.RecordFormat;
import io.replicatedlog.log.TrimmedException;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.streams.StreamSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The invariants of one node's streams. A stream has exactly its committed entries. After a trim, a reader from 0 is
 * refused if, and only if, the stream has lost its first entries and has others left.
 */
final class StreamInvariants {

    private final Node node;
    private final Archive archive;
    private final Run run;

    StreamInvariants(Node node, Archive archive, Run run) {
        this.node = node;
        this.archive = archive;
        this.run = run;
    }

    /** Checks that this node stores the version of records first. */
    void checkReceived(Batch batch) {
        run.invariants.check(() -> assertThat(node.identity().recordVersion())
                .as("the version of records that %s has stored", node)
                .isGreaterThanOrEqualTo(batch.recordVersion()));
    }

    /** Checks that this node has stored the version of the records that it sends. */
    void checkSent(Batch batch) {
        run.invariants.check(() -> assertThat(batch.records().version())
                .as("the version of the records that %s sends", node)
                .isLessThanOrEqualTo(node.identity().recordVersion()));
    }

    /** @param committed the messages from offset 0 on */
    void check(List<String> committed) {
        Map<String, TreeSet<Long>> streams = new TreeMap<>();
        for (long offset = 0; offset < committed.size(); offset++) {
            streams.computeIfAbsent(Attempt.streamOf(committed.get((int) offset)), any -> new TreeSet<>())
                    .add(offset);
        }
        streams.remove("");
        long start = node.log().start();
        List<String> names = new ArrayList<>();
        streams.forEach((name, offsets) -> {
            EntrySource stream = node.process().streams().named(name);
            List<Entry> kept =
                    stream.page(start, Integer.MAX_VALUE, Long.MAX_VALUE).entries();
            assertThat(kept.stream().map(Entry::offset).toList())
                    .as("stream %s of %s", name, node)
                    .isEqualTo(List.copyOf(offsets.tailSet(start)));
            if (kept.isEmpty()) {
                // After a restart, the index may know committed entries that the node does not show yet.
                assertThat(!isRefused(stream)
                                || archive.from(start).stream()
                                        .map(Attempt::streamOf)
                                        .anyMatch(name::equals))
                        .as("%s answers for the forgotten stream %s", node, name)
                        .isTrue();
            } else {
                names.add(name);
                checkBeginning(kept.get(0), offsets.lower(start), isRefused(stream));
            }
        });
        assertThat(node.process().streams().list("", "", Integer.MAX_VALUE))
                .as("the streams of %s", node)
                .extracting(StreamSummary::name)
                .isEqualTo(names);
    }

    /** @param lost the last trimmed entry of the stream; {@code null} for none */
    private void checkBeginning(Entry first, Long lost, boolean isRefused) {
        boolean mayBeWhole = lost == null || lost < archive.highestStartAtAppend(first.offset());
        assertThat(isRefused || mayBeWhole)
                .as("%s says that stream %s has lost entry %s", node, first.stream(), lost)
                .isTrue();
        if (first.previous() != RecordFormat.UNKNOWN_PREVIOUS) {
            assertThat(first.previous()).as("the previous entry of %s", first).isIn(RecordFormat.NO_PREVIOUS, lost);
            assertThat(isRefused)
                    .as("%s refuses a reader from 0 before %s", node, first)
                    .isEqualTo(first.previous() >= 0);
        }
    }

    private static boolean isRefused(EntrySource stream) {
        try {
            stream.page(0, 1, 1);
            return false;
        } catch (TrimmedException e) {
            return true;
        }
    }
}
