package io.replicatedlog.secondary;

import static io.replicatedlog.log.SampleRecords.append;
import static io.replicatedlog.log.SampleRecords.entries;
import static io.replicatedlog.log.SampleRecords.list;
import static io.replicatedlog.log.SampleRecords.records;
import static io.replicatedlog.log.SampleRecords.together;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import io.replicatedlog.identity.Epoch;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.InMemoryLog;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.LogFullException;
import io.replicatedlog.log.Records;
import io.replicatedlog.log.SampleRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Batches and single entries of one primary that arrive late, twice, too early or never. */
class ReplicaTest extends ReplicaFixture {

    private static final String LETTERS = "abcdefghi";

    /** The step {@code 3-5=1+2} sends the entries 3 and 4: then the log ends at 1, and two entries are buffered. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
                    entries in order                  | 9 | 0-2=2+0 2-3=3+0
                    a gap that is filled later        | 9 | 0-1=1+0 1-2=2+0 3-4=2+1 2-3=4+0
                    entries that the log has          | 9 | 0-3=3+0 0-3=3+0 1-2=3+0 1-4=4+0
                    entries that are buffered already | 9 | 2-4=0+2 2-4=0+2 2-3=0+2 0-2=4+0
                    requests without entries          | 9 | 0-2=2+0 0-0=2+0 2-2=2+0 9-9=2+0
                    more than the buffer can hold     | 2 | 1-3=0+2 3-4=0+2 0-1=3+0 3-4=4+0
                    no buffer                         | 0 | 0-1=1+0 2-3=1+0 1-2=2+0
                    """)
    void shouldAppendEachEntryOnceAndInOrder(String name, int buffer, String steps) {
        for (boolean single : new boolean[] {false, true}) {
            start(
                    new InMemoryLog(Long.MAX_VALUE),
                    IdentityStore.inMemory(NODE),
                    new Replica.ReorderBounds(buffer, 1_000 * buffer));
            for (String step : steps.split(" ")) {
                String[] numbers = step.split("[-=+]");
                int first = Integer.parseInt(numbers[0]);
                String sent = LETTERS.substring(first, Integer.parseInt(numbers[1]));
                int end = Integer.parseInt(numbers[2]);

                long acknowledged = single
                        ? replica.receive(Optional.empty(), list(letters(first, 0, sent)))
                                .end()
                        : receive(batch(FIRST, first == 0 ? 0 : 1, first, sent)).end();

                assertThat(acknowledged).as(step).isEqualTo(end);
                assertThat(content()).as(step).isEqualTo(LETTERS.substring(0, end));
                assertThat(replica.status().buffered()).as(step).isEqualTo(Integer.parseInt(numbers[3]));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldStoreTheSentBytesWhicheverPartArrivesFirst(int split) {
        Records sent = records(together(0, 1, "\ud83d\ude00", "", "\u0000", "d"));

        receive(batch(FIRST, split == 0 ? 0 : 1, sent.from(split)));
        if (split > 0) {
            receive(batch(FIRST, 0, records(list(sent).subList(0, split))));
        }

        assertThat(log.read(0, 10, 1_000_000).bytes()).isEqualTo(sent.bytes());
    }

    /** The primary may have committed the entry, but readers must not see a part of an append. */
    @Test
    void shouldKnowNoPartOfAnAppendToBeCommitted() {
        List<Entry> sent = new ArrayList<>(entries(0, 1, "a"));
        sent.addAll(together(1, 1, "b", "c", "d"));
        long[] committed = {0, 1, 1, 1, 4};
        for (int end = 1; end <= 4; end++) {
            Records next = records(sent.subList(end - 1, end));

            assertThat(receive(batch(FIRST, end > 1 ? 1 : 0, next).committed(4)).end())
                    .isEqualTo(end);
            assertThat(replica.status().committed()).isEqualTo(committed[end]);
        }
    }

    @Test
    void shouldShowItsStatusAndNeverLowerTheCommittedOffset() {
        assertThat(replica.status())
                .isEqualTo(new Replica.Status(Optional.empty(), Optional.empty(), 0, OptionalLong.empty(), 0, 0));

        receive(batch(FIRST, 0, 0, "ab").committed(2));
        receive(batch(FIRST, 1, 5, "f").committed(1).end(6));

        assertThat(replica.status())
                .isEqualTo(new Replica.Status(Optional.of(FIRST), Optional.of(PRIMARY), 2, OptionalLong.of(6), 2, 1));
        assertThat(replica.status().lag()).hasValue(4);
    }

    @Test
    void shouldForgetEverythingOnReset() {
        receive(batch(FIRST, 0, 0, "ab").committed(2));
        receive(batch(FIRST, 1, 5, "f"));
        Epoch next = new Epoch(OTHER_LOG, 2);

        replica.reset(next);

        assertThat(replica.status())
                .isEqualTo(new Replica.Status(Optional.of(next), Optional.empty(), 0, OptionalLong.empty(), 0, 0));
        receive(batch(next, 0, 0, "01234"));
        assertThat(content()).as("without the buffered entry").isEqualTo("01234");
        replica.reset();
        assertThat(replica.status().currentEpoch()).isEmpty();
    }

    @Test
    void shouldStoreABatchWholeOrNotAtAllWhenTheDiskIsFull() {
        start(new InMemoryLog(300), IdentityStore.inMemory(NODE), LARGE_BUFFER);
        receive(batch(FIRST, 1, records(1, 1, "x".repeat(300))));

        assertThat(receive(batch(FIRST, 0, 0, "a")).end())
                .as("the buffered entry does not fit")
                .isEqualTo(1);
        assertThatThrownBy(() -> receive(batch(FIRST, 1, records(1, 1, "b", "x".repeat(300)))))
                .isInstanceOf(LogFullException.class);
        assertThat(content()).isEqualTo("a");
    }

    @Test
    void shouldCopyThePrimarysLogFromBatchesThatAreLostRepeatedAndReordered() {
        Seeds.each(1_000, random -> {
            Log primary = primaryLog(random);
            start(new InMemoryLog(Long.MAX_VALUE), IdentityStore.inMemory(NODE), bounds(random));
            List<SampleBatch> network = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                if (network.isEmpty() || random.nextInt(2) == 0) {
                    network.add(part(primary, random.nextLong(primary.end() + 1), 1 + random.nextInt(8)));
                }
                deliver(random, network, primary);
            }
            while (log.end() < primary.end()) {
                network.add(part(primary, log.end(), 1 + random.nextInt(8)));
                deliver(random, network, primary);
            }
            assertThat(list(log)).isEqualTo(list(primary));
        });
    }

    /** Takes one of the batches in transit: delivers it, loses it, or delivers it and keeps a duplicate. */
    private void deliver(Random random, List<SampleBatch> network, Log primary) {
        int chosen = random.nextInt(network.size());
        SampleBatch batch = network.get(chosen);
        int fate = random.nextInt(4);
        if (fate != 3) {
            network.remove(chosen);
        }
        if (fate == 2) {
            return;
        }
        long before = log.end();
        Records sent = batch.build().records();

        long acknowledged = receive(batch).end();

        assertThat(acknowledged).isEqualTo(log.end()).isGreaterThanOrEqualTo(before);
        if (sent.first() <= before) {
            assertThat(acknowledged).isGreaterThanOrEqualTo(sent.end());
        }
        assertThat(list(log)).isEqualTo(list(primary).subList(0, (int) acknowledged));
    }

    @Test
    void shouldCopyThePrimarysLogFromSingleEntriesInAnyOrder() {
        Seeds.each(1_000, random -> {
            List<Entry> sent = list(primaryLog(random));
            start(new InMemoryLog(Long.MAX_VALUE), IdentityStore.inMemory(NODE), bounds(random));
            for (int step = 0; step < 100; step++) {
                Entry entry = sent.get(random.nextInt(sent.size()));
                assertThat(replica.receive(Optional.of(THIRD), List.of(entry)).end())
                        .isEqualTo(log.end());
                assertThat(list(log)).isEqualTo(sent.subList(0, (int) log.end()));
            }
            replica.receive(Optional.of(THIRD), sent);
            assertThat(list(log)).isEqualTo(sent);
        });
    }

    private static Replica.ReorderBounds bounds(Random random) {
        return new Replica.ReorderBounds(random.nextInt(20), 200 + random.nextInt(20_000));
    }

    private static Log primaryLog(Random random) {
        Log primary = new InMemoryLog(Long.MAX_VALUE);
        long epoch = 1;
        for (int i = 5 + random.nextInt(30); i > 0; i--) {
            epoch = Math.min(THIRD.number(), epoch + (random.nextInt(10) == 0 ? 1 : 0));
            append(primary, epoch, i + SampleRecords.text(random));
        }
        return primary;
    }

    private static SampleBatch part(Log primary, long from, int entries) {
        return batch(THIRD, primary.epochBefore(from), primary.read(from, entries, Integer.MAX_VALUE))
                .start(primary.stepBack(primary.end(), SECOND.number()));
    }
}
