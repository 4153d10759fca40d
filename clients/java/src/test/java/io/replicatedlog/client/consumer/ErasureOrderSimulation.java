package io.replicatedlog.client.consumer;

import io.replicatedlog.client.ErasureEntries;
import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.consumer.Attempt.Retry;
import io.replicatedlog.client.consumer.Attempt.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/** A {@link ParallelWindow} delivers entries and erasures to a handler that succeeds, fails or is unavailable at random. */
final class ErasureOrderSimulation {

    static final String ORDER = "an erasure and the entries that it selects do not overtake each other";

    private static final List<String> STREAMS = List.of("a-1", "a-2", "b-1", "b-2");
    private static final Window.Room ROOM = new Window.Room(false, 0);
    private static final int ENTRIES = 30;
    private static final int MAX_STEPS = 10_000;

    private final Random random;
    private final Window window;
    private final List<String> streams = new ArrayList<>();

    /** By the offset of each erasure, the offsets that it concerns. */
    private final Map<Long, LongPredicate> erasures = new HashMap<>();

    private final NavigableSet<Long> unhandled = new TreeSet<>();
    private final List<Attempt> running = new ArrayList<>();
    private long nowMs;

    private ErasureOrderSimulation(long seed) {
        random = new Random(seed);
        window = new ParallelWindow(2 + random.nextInt(12), 2 + random.nextInt(3));
    }

    static void run(long seed) {
        new ErasureOrderSimulation(seed).deliverAll();
    }

    private void deliverAll() {
        for (long offset = 0; offset < ENTRIES; offset++) {
            FeedEvent.Entry entry = entry(offset);
            streams.add(entry.stream());
            unhandled.add(offset);
            window.add(new Attempt(entry, offset, 1, Retry.NONE));
        }
        for (int step = 0; !unhandled.isEmpty(); step++) {
            if (step == MAX_STEPS) {
                throw new AssertionError("every entry is handled: " + unhandled);
            }
            nowMs += random.nextInt(400);
            for (Attempt next = window.next(nowMs, ROOM); next != null; next = window.next(nowMs, ROOM)) {
                begin(next);
            }
            if (!running.isEmpty()) {
                end(running.remove(random.nextInt(running.size())));
            }
        }
    }

    private FeedEvent.Entry entry(long offset) {
        String stream = STREAMS.get(random.nextInt(STREAMS.size()));
        if (offset == 0 || random.nextInt(4) > 0) {
            return new FeedEvent.Entry("log", offset, 1, 0, stream, "m");
        }
        if (random.nextInt(3) == 0) {
            long erased = random.nextLong(offset);
            erasures.put(offset, other -> other == erased);
            return ErasureEntries.ofEntry(offset, erased);
        }
        String start = random.nextBoolean() ? stream : stream.substring(0, 2);
        erasures.put(offset, other -> streams.get((int) other).startsWith(start));
        return ErasureEntries.ofStream(offset, start.equals(stream) ? stream : start + "*");
    }

    private void begin(Attempt attempt) {
        long offset = attempt.offset();
        for (long earlier : unhandled.headSet(offset)) {
            if (selects(offset, earlier) || selects(earlier, offset)) {
                throw new AssertionError(ORDER + ": " + offset + " begins before " + earlier + " is handled");
            }
        }
        attempt.isProbe = window.outage.isOn();
        window.begin(attempt);
        running.add(attempt);
    }

    private boolean selects(long erasure, long entry) {
        return erasures.containsKey(erasure) && erasures.get(erasure).test(entry);
    }

    private void end(Attempt attempt) {
        window.end(attempt);
        Retry last = attempt.retry();
        switch (random.nextInt(4)) {
            case 0 -> window.repeat(attempt, new Retry(last.failures() + 1, nowMs + random.nextInt(2_000), "failed"));
            case 1 -> {
                window.outage.noteRefusal(attempt, "unavailable", 0, nowMs);
                long atMs = window.repeatAtMs(attempt, nowMs);
                window.repeat(
                        attempt, new Retry(last.failures(), atMs, "", last.outages() + 1, window.outage.successes()));
            }
            default -> acknowledge(attempt);
        }
    }

    private void acknowledge(Attempt attempt) {
        attempt.state = State.ACKNOWLEDGED;
        window.outage.noteSuccess();
        unhandled.remove(attempt.offset());
        while (!window.open.isEmpty() && window.first().state == State.ACKNOWLEDGED) {
            window.open.pollFirstEntry();
        }
    }
}
