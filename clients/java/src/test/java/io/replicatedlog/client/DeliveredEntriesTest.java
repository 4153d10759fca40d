package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.LogEvent.Cut;
import io.replicatedlog.client.LogEvent.Entry;
import io.replicatedlog.client.LogEvent.Trimmed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DeliveredEntriesTest {

    private final DeliveredEntries delivered = new DeliveredEntries(0);

    /** The received entries, without those that a later event has removed. */
    private final List<Entry> received = new ArrayList<>();

    /** The offset of the first element of {@link #received}. */
    private long start;

    @Test
    void shouldDeliverEachEntryOnceAfterAReconnect() {
        List<Entry> log = log(1, 1, 1, 1);
        delivered.startConnection();
        deliver(delivered.receiveEntry(log.get(0)));
        deliver(delivered.receiveEntry(log.get(1)));

        assertThat(delivered.startConnection())
                .as("the last entry, for comparison")
                .isEqualTo(1);
        for (Entry entry : log.subList(1, 4)) {
            deliver(delivered.receiveEntry(entry));
        }

        assertThat(received).isEqualTo(log);
    }

    @Test
    void shouldFindTheFirstDifferentEntryOfAnotherNode() {
        List<Entry> before = log(1, 1, 1, 1, 1, 1, 1, 1);
        List<Entry> after = log(1, 1, 1, 2, 2, 2, 2, 2, 2);
        connect(before, 0);

        int connections = connect(after, 0);

        assertThat(received).isEqualTo(after);
        assertThat(connections).as("twice as far back each time").isLessThanOrEqualTo(4);
    }

    @Test
    void shouldReportCutsAndTrimsOfANode() {
        connect(log(1, 1, 1, 1), 0);
        delivered.startConnection();

        assertThat(delivered.receiveCut(2)).containsExactly(new Cut(2));
        assertThat(delivered.mustReconnect())
                .as("entries before the cut may be gone, too")
                .isTrue();
        assertThat(delivered.startConnection()).isEqualTo(1);
        assertThat(delivered.receiveCut(2)).isEmpty();
        assertThat(delivered.receiveTrimmed(1)).isEmpty();
        assertThat(delivered.receiveTrimmed(5)).containsExactly(new Trimmed(5));
        assertThat(delivered.startConnection()).isEqualTo(5);
    }

    @Test
    void shouldFollowNodesWhoseLogsAreCutAndTrimmed() {
        Random random = new Random(5);
        List<Entry> log = new ArrayList<>();
        long epoch = 1;
        int trimmed = 0;
        for (int round = 0; round < 3_000; round++) {
            switch (random.nextInt(8)) {
                case 0 -> {
                    epoch++; // the next primary may lack some of the entries
                    int kept = trimmed + random.nextInt(log.size() - trimmed + 1);
                    log.subList(kept, log.size()).clear();
                }
                case 1 -> trimmed += random.nextInt(log.size() - trimmed + 1) / 4;
                default -> log.add(new Entry(log.size(), epoch, 0, "m"));
            }
            if (random.nextInt(4) == 0 && received.size() + start < log.size()) {
                connect(log, trimmed);
                int first = (int) Math.max(start, trimmed); // trimmed entries cannot be compared
                assertThat(received.subList(first - (int) start, received.size()))
                        .isEqualTo(log.subList(first, log.size()));
            }
        }
        assertThat(epoch).isGreaterThan(100);
    }

    @Test
    void shouldContinueAfterAStoredPosition() {
        List<Entry> log = log(1, 1, 2, 2, 2);
        DeliveredEntries later = new DeliveredEntries(log.get(2).position());

        assertThat(later.startConnection()).as("the last entry, for comparison").isEqualTo(2);
        assertThat(later.receiveEntry(log.get(2))).isEmpty();
        assertThat(later.receiveEntry(log.get(3))).containsExactly(log.get(3));
    }

    @Test
    void shouldFailIfTheLogWasReplaced() {
        DeliveredEntries replaced = new DeliveredEntries(new Position(2, 2));
        replaced.startConnection();
        assertThatThrownBy(() -> replaced.receiveEntry(log(1, 1, 3, 3).get(2)))
                .isInstanceOfSatisfying(
                        LogReplacedException.class,
                        e -> assertThat(e.position()).isEqualTo(new Position(2, 2)));

        DeliveredEntries shorter = new DeliveredEntries(new Position(2, 2));
        shorter.startConnection();
        assertThatThrownBy(() -> shorter.receiveCut(1)).isInstanceOf(LogReplacedException.class);

        DeliveredEntries read = new DeliveredEntries(new Position(2, 2));
        read.startConnection();
        read.receiveEntry(log(1, 1, 2, 2).get(2));
        read.receiveEntry(log(1, 1, 2, 2).get(3));
        assertThat(read.receiveCut(3)).containsExactly(new Cut(3));
        assertThatThrownBy(() -> read.receiveCut(2)).isInstanceOf(LogReplacedException.class);
    }

    @Test
    void shouldContinueAtTheStartOfATrimmedLog() {
        DeliveredEntries missed = new DeliveredEntries(new Position(2, 2));
        missed.startConnection();
        assertThat(missed.receiveTrimmed(7)).containsExactly(new Trimmed(7));
        missed.receiveEntry(new Entry(7, 3, 0, "m"));
        assertThat(missed.receiveCut(7)).containsExactly(new Cut(7));

        DeliveredEntries kept = new DeliveredEntries(new Position(2, 2));
        kept.startConnection();
        assertThat(kept.receiveTrimmed(3)).as("nothing was missed").isEmpty();
    }

    /**
     * Connects to a node with this log, until the end of the log.
     *
     * @return the number of connections
     */
    private int connect(List<Entry> log, int trimmed) {
        int connections = 0;
        do {
            connections++;
            long from = delivered.startConnection();
            if (from < trimmed) {
                deliver(delivered.receiveTrimmed(trimmed));
            }
            for (int i = (int) Math.max(from, trimmed); i < log.size() && !delivered.mustReconnect(); i++) {
                deliver(delivered.receiveEntry(log.get(i)));
            }
        } while (delivered.mustReconnect());
        return connections;
    }

    private void deliver(List<LogEvent> events) {
        for (LogEvent event : events) {
            if (event instanceof Entry entry) {
                assertThat(entry.offset()).isEqualTo(start + received.size());
                received.add(entry);
            } else if (event instanceof Cut cut) {
                received.subList((int) Math.max(0, cut.end() - start), received.size())
                        .clear();
                start = Math.min(start, cut.end());
            } else if (event instanceof Trimmed now) {
                received.clear();
                start = now.start();
            }
        }
    }

    private static List<Entry> log(long... epochs) {
        List<Entry> log = new ArrayList<>();
        for (long epoch : epochs) {
            log.add(new Entry(log.size(), epoch, 0, "m"));
        }
        return log;
    }
}
