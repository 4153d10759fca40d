package io.replicatedlog.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.client.LogEvent.Entry;
import io.replicatedlog.client.LogEvent.Trimmed;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DeliveredStreamEntriesTest {

    private static final Position STORED = new Position(5, 1);

    private final DeliveredStreamEntries delivered = new DeliveredStreamEntries(STORED);

    private static Entry entry(long offset, long epoch) {
        return new Entry(offset, epoch, 0, "m");
    }

    @Test
    void shouldContinueAfterAStoredPosition() {
        assertThat(delivered.startConnection())
                .as("the last entry, for comparison")
                .isEqualTo(5);
        assertThat(delivered.receiveEntry(entry(5, 1))).isEmpty();

        assertThat(delivered.receiveEntry(entry(40, 2))).containsExactly(entry(40, 2));
        assertThat(delivered.startConnection()).isEqualTo(40);
    }

    @Test
    void shouldFailIfTheLogHasOtherEntries() {
        delivered.startConnection();

        assertThatThrownBy(() -> delivered.receiveEntry(entry(5, 2))).isInstanceOf(LogReplacedException.class);
        assertThatThrownBy(() -> delivered.receiveEntry(entry(6, 1))).isInstanceOf(LogReplacedException.class);
        assertThatThrownBy(() -> delivered.receiveExamined(5)).isInstanceOf(LogReplacedException.class);
        assertThatThrownBy(() -> delivered.receiveCut(5))
                .isInstanceOfSatisfying(
                        LogReplacedException.class,
                        replaced -> assertThat(replaced.position()).isEqualTo(STORED));
    }

    @Test
    void shouldWaitForANodeThatIsBehind() {
        delivered.startConnection();
        delivered.receiveExamined(4);

        assertThat(delivered.receiveEntry(entry(5, 1))).isEmpty();
    }

    @Test
    void shouldCompareAgainAfterACut() {
        delivered.startConnection();
        delivered.receiveEntry(entry(5, 1));
        delivered.receiveExamined(90);

        assertThat(delivered.receiveCut(20)).isEmpty();

        assertThat(delivered.mustReconnect()).isTrue();
        assertThat(delivered.startConnection()).isEqualTo(5);
        assertThatThrownBy(() -> delivered.receiveExamined(19)).isInstanceOf(LogReplacedException.class);
    }

    @Test
    void shouldReadAReplacedLogFromItsStartIfNothingWasDelivered() {
        DeliveredStreamEntries none = new DeliveredStreamEntries(Position.START);
        none.startConnection();
        none.receiveExamined(90);
        none.receiveCut(20);

        assertThat(none.startConnection()).isZero();
        assertThat(none.receiveEntry(entry(3, 7))).containsExactly(entry(3, 7));
    }

    /** The stream has nothing new, but its last entry was trimmed. */
    @Test
    void shouldReportNoLossForAQuietStream() {
        delivered.startConnection();
        delivered.receiveEntry(entry(5, 1));
        delivered.receiveExamined(90);
        delivered.startConnection();

        assertThat(delivered.receiveTrimmed(100)).isEmpty();

        assertThat(delivered.mustReconnect()).isTrue();
        assertThat(delivered.startConnection()).isEqualTo(91);
        delivered.receiveExamined(120);
        assertThat(delivered.receiveEntry(entry(130, 1))).hasSize(1);
    }

    @Test
    void shouldReportTrimmedEntries() {
        delivered.startConnection();
        delivered.receiveTrimmed(100);
        delivered.startConnection();

        assertThat(delivered.receiveTrimmed(100)).containsExactly(new Trimmed(100));
        assertThat(delivered.receiveEntry(entry(130, 1))).hasSize(1);
        assertThat(delivered.startConnection()).isEqualTo(130);
    }

    /** Connections break anywhere, also at nodes that are behind, and the log is trimmed. */
    @Test
    void shouldSkipAndRepeatNothing() {
        assertThat(LongStream.range(0, 2_000)).allSatisfy(seed -> {
            Random random = new Random(seed);
            DeliveredStreamEntries any = new DeliveredStreamEntries(Position.START);
            TreeSet<Long> stream = new TreeSet<>();
            List<Long> received = new ArrayList<>();
            long end = 0;
            long start = 0;
            long trimmed = 0;
            for (int round = 0; round < 30; round++) {
                for (int more = random.nextInt(10); more > 0; more--) {
                    if (random.nextInt(4) == 0) {
                        stream.add(end);
                    }
                    end++;
                }
                start += random.nextInt(3) == 0 ? random.nextInt((int) (end - start) + 1) : 0;
                long last = random.nextBoolean() ? end : start + random.nextInt((int) (end - start) + 1);
                trimmed = Math.max(trimmed, connect(any, stream, start, last, random, received));
            }
            trimmed = Math.max(trimmed, connect(any, stream, start, end, random, received));

            assertThat(received).doesNotHaveDuplicates().isSorted();
            assertThat(received).containsAll(stream.tailSet(trimmed));
            assertThat(stream).containsAll(received);
        });
    }

    /**
     * Sends what a node sends until the connection breaks at {@code end}.
     *
     * @return the start in the last {@link Trimmed} that was delivered; 0 for none
     */
    private static long connect(
            DeliveredStreamEntries any, TreeSet<Long> stream, long start, long end, Random random, List<Long> to) {
        long reported = 0;
        do {
            long next = any.startConnection();
            any.receiveExamined(next - 1);
            if (next < start && !stream.subSet(next, start).isEmpty()) {
                List<LogEvent> events = any.receiveTrimmed(start);
                if (!events.isEmpty()) {
                    assertThat(stream.subSet(to.isEmpty() ? 0 : to.get(to.size() - 1) + 1, start))
                            .as("missing entries")
                            .isNotEmpty();
                    reported = start;
                }
                next = start;
            }
            while (!any.mustReconnect() && next < end) {
                if (stream.contains(next)) {
                    any.receiveEntry(entry(next, 1)).forEach(event -> to.add(((Entry) event).offset()));
                } else if (random.nextInt(3) == 0) {
                    any.receiveExamined(next);
                }
                next++;
            }
        } while (any.mustReconnect());
        return reported;
    }

    @Test
    void shouldContinueAfterAnErasedEntryButNotAfterAnotherOneInItsPlace() {
        delivered.startConnection();
        delivered.receiveErased();
        assertThatThrownBy(() -> delivered.receiveEntry(entry(5, 2))).isInstanceOf(LogReplacedException.class);
        delivered.receiveExamined(7);

        assertThat(delivered.receiveEntry(entry(9, 1))).containsExactly(entry(9, 1));

        delivered.startConnection();
        assertThatThrownBy(() -> delivered.receiveEntry(entry(10, 1))).isInstanceOf(LogReplacedException.class);
    }
}
