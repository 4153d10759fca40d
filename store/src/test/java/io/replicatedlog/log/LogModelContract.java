package io.replicatedlog.log;

import static io.replicatedlog.log.SampleRecords.list;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.replicatedlog.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Runs random steps on a {@link Log} and on a plain list, and compares them. Each implementation has a subclass. */
public abstract class LogModelContract {

    private static final int SEQUENCES = 200;
    private static final int STEPS = 300;

    /** Creates an empty log that is large enough for all entries of these tests. */
    protected abstract Log create() throws IOException;

    /** Returns the log after a restart of its process; for a log that is not persistent, the log itself. */
    protected abstract Log reopen(Log log) throws IOException;

    @Test
    void shouldBehaveLikeAList() {
        Seeds.each(SEQUENCES, random -> {
            Log log = create();
            Model model = new Model();
            for (int step = 0; step < STEPS; step++) {
                if (random.nextInt(30) == 0) {
                    log = reopen(log);
                }
                step(random, log, model);
                assertThat(log.end()).isEqualTo(model.size());
                assertThat(log.start()).isEqualTo(model.start);
            }
            List<Entry> held = model.subList(model.start, model.size());
            assertThat(list(log)).isEqualTo(held);
        });
    }

    /** The expected entry for each offset; entries below the start are kept for their number and epochs. */
    private static final class Model extends ArrayList<Entry> {
        private static final long serialVersionUID = 1L;

        private int start;

        /** Fills the list with placeholders for entries that the log never had. */
        private void fill(int end, long epoch) {
            while (size() < end) {
                add(new Entry(size(), epoch, 0, "", ""));
            }
        }
    }

    private static void step(Random random, Log log, Model model) {
        switch (random.nextInt(13)) {
            case 0, 1 -> appendEntries(random, log, model);
            case 2, 3 -> appendRecords(random, log, model);
            case 4, 5, 6 -> read(random, log, model);
            case 7 -> checkEpoch(random, log, model);
            case 8 -> appendInvalidRecords(random, log, model);
            case 9 -> force(log, model);
            case 10 -> checkAppendBoundary(random, log, model);
            case 11 -> checkSize(log, model);
            default -> remove(random, log, model);
        }
    }

    private static void trim(Random random, Log log, Model model) {
        log.force();
        int start = random.nextInt(random.nextInt(model.size() + 1) + 1);
        log.trim(start);
        model.start = Math.max(model.start, start);
    }

    private static void reset(Random random, Log log, Model model) {
        int start = random.nextInt(model.size() + 5);
        long epoch = start == 0 ? 0 : random.nextLong(3);
        model.clear();
        model.fill(start, epoch);
        model.start = start;
        log.resetTo(start, epoch, start);
    }

    private static void appendEntries(Random random, Log log, Model model) {
        Entry entry = next(random, model);
        List<String> messages = new ArrayList<>(List.of(entry.message()));
        while (random.nextInt(3) == 0) {
            messages.add(SampleRecords.text(random));
        }

        long first = log.append(
                entry.epoch(),
                entry.timestamp(),
                entry.key().getBytes(UTF_8),
                messages.stream().map(message -> message.getBytes(UTF_8)).toList());

        assertThat(first).isEqualTo(model.size());
        for (int i = 0; i < messages.size(); i++) {
            int group = RecordFormat.group(i, messages.size());
            model.add(new Entry(model.size(), entry.epoch(), entry.timestamp(), group, entry.key(), messages.get(i)));
        }
    }

    private static void appendRecords(Random random, Log log, Model model) {
        int before = model.size();
        for (int i = random.nextInt(6); i > 0; i--) {
            model.add(next(random, model));
        }
        if (random.nextInt(4) == 0) {
            addPartOfAppend(random, model);
        }
        List<Entry> added = model.subList(before, model.size());
        log.append(added.isEmpty() ? Records.empty(before) : SampleRecords.records(added));
    }

    /**
     * Adds the first entries of an append; the next entries belong to another append, which a log accepts. An empty log
     * may start inside an append.
     */
    private static void addPartOfAppend(Random random, Model model) {
        int size = 2 + random.nextInt(3);
        int skipped = model.size() == model.start ? random.nextInt(Math.min(model.start, size - 1) + 1) : 0;
        int end = skipped + 1 + random.nextInt(size - skipped);
        Entry first = next(random, model);
        for (int i = skipped; i < end; i++) {
            int group = RecordFormat.group(i, size);
            model.add(new Entry(model.size(), first.epoch(), first.timestamp(), group, first.key(), "m" + i));
        }
    }

    private static void checkSize(Log log, Model model) {
        List<Entry> held = model.subList(model.start, model.size());
        assertThat(log.sizeInBytes()).isEqualTo(SampleRecords.encode(held).length);
    }

    private static void checkAppendBoundary(Random random, Log log, Model model) {
        int offset = random.nextInt(model.size() + 3);
        int expected = Math.min(offset, model.size());
        if (expected > model.start && model.get(expected - 1).isContinued()) {
            do {
                expected--;
            } while (expected > model.start
                    && RecordFormat.index(model.get(expected).group()) > 0);
        }

        // Where an append follows an unfinished one, its own start is a boundary too.
        boolean startsAppend = offset >= model.start
                && offset < model.size()
                && RecordFormat.index(model.get(offset).group()) == 0;
        assertThat(log.appendBoundaryAtOrBefore(offset))
                .isIn((long) expected, (long) (startsAppend ? offset : expected));
        assertThat(log.appendBoundaryAtOrBefore(log.durable())).isLessThanOrEqualTo(log.durable());
    }

    private static void read(Random random, Log log, Model model) {
        int from = random.nextInt(model.size() + 2);
        if (from < model.start) {
            assertThatThrownBy(() -> log.read(from, 1, 1)).isInstanceOf(TrimmedException.class);
            return;
        }
        int maxEntries = 1 + random.nextInt(8);
        int maxBytes = 1 + random.nextInt(400);
        List<Entry> expected = new ArrayList<>();
        int bytes = 0;
        for (int offset = from; offset < model.size() && expected.size() < maxEntries; offset++) {
            bytes += RecordFormat.encode(model.get(offset)).length;
            if (bytes > maxBytes && !expected.isEmpty()) {
                break;
            }
            expected.add(model.get(offset));
        }

        Records read = log.read(from, maxEntries, maxBytes);

        assertThat(list(read)).isEqualTo(expected);
        assertThat(read.first()).isEqualTo(from);
    }

    private static void checkEpoch(Random random, Log log, Model model) {
        int offset = random.nextInt(model.size() + 3) - 1;
        boolean held = offset >= Math.max(0, model.start - 1) && offset < model.size();

        assertThat(log.epochAt(offset))
                .isEqualTo(held ? OptionalLong.of(model.get(offset).epoch()) : OptionalLong.empty());
    }

    private static void appendInvalidRecords(Random random, Log log, Model model) {
        long last = lastEpoch(model);
        Records elsewhere = SampleRecords.records(model.size() + 1 + random.nextInt(3), last, "x");

        assertThatThrownBy(() -> log.append(elsewhere)).isInstanceOf(IllegalArgumentException.class);
        if (last > 0) {
            assertThatThrownBy(() -> log.append(last - 1, 0, new byte[0], List.of(new byte[0])))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static void force(Log log, Model model) {
        assertThat(log.durable()).isLessThanOrEqualTo(model.size());
        assertThat(log.force()).isEqualTo(model.size());
        assertThat(log.durable()).isEqualTo(model.size());
    }

    private static void remove(Random random, Log log, Model model) {
        switch (random.nextInt(14)) {
            case 0 -> {
                log.clear();
                model.clear();
                model.start = 0;
            }
            case 1, 2, 3 -> {
                int end = model.start + random.nextInt(model.size() - model.start + 2);
                log.truncate(end);
                model.subList(Math.min(end, model.size()), model.size()).clear();
            }
            case 4, 5 -> trim(random, log, model);
            case 6 -> reset(random, log, model);
            default -> stepBack(random, log, model);
        }
    }

    private static void stepBack(Random random, Log log, Model model) {
        int limit = random.nextInt(model.size() + 3);
        long epoch = random.nextLong(lastEpoch(model) + 2);
        long expected = Math.min(limit, model.size());
        while (expected > Math.min(model.start, limit)
                && model.get((int) expected - 1).epoch() > epoch) {
            expected--;
        }
        assertThat(log.stepBack(limit, epoch)).isEqualTo(expected);
    }

    private static Entry next(Random random, Model model) {
        long epoch = lastEpoch(model) + (random.nextInt(10) == 0 ? random.nextInt(3) : 0);
        return new Entry(
                model.size(),
                epoch,
                random.nextLong(),
                SampleRecords.text(random).replace("\0", ""),
                SampleRecords.text(random));
    }

    private static long lastEpoch(Model model) {
        return model.isEmpty() ? 0 : model.get(model.size() - 1).epoch();
    }
}
