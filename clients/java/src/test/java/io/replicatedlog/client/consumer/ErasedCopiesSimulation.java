package io.replicatedlog.client.consumer;

import static io.replicatedlog.client.consumer.ConsumerInvariants.check;
import static io.replicatedlog.client.consumer.SimulatedLog.BILLING;

import io.replicatedlog.client.FeedEvent.Entry;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.consumer.SimulatedDatabase.Calls;
import io.replicatedlog.client.consumer.SimulatedDatabase.HeldClaim;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A listener that follows the manual, with or without an inbox, while an outbox resends events and erasures to a restored log. */
final class ErasedCopiesSimulation {

    static final String COPIES = "a listener holds exactly the events that the log holds";

    private final Random random;
    private final Timeline time = new Timeline();
    private final SimulatedLog log = new SimulatedLog(time);
    private final CheckpointStore store = new SimulatedDatabase("own", true).connect(Calls.RELIABLE);
    private final HeldClaim claim =
            (HeldClaim) store.claim(Optional.empty(), "").orElseThrow();
    private final boolean hasInbox;
    private final boolean isJava;
    private final List<Row> outbox = new ArrayList<>();
    private final Map<String, Entry> copies = new HashMap<>();

    private int position;

    /** A row of the outbox. It is an erasure if its message is empty. */
    private static final class Row {
        String stream;
        String message;
        long offset = Long.MAX_VALUE;
        boolean isErased;
    }

    private ErasedCopiesSimulation(long seed) {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasInbox = random.nextBoolean();
        isJava = hasInbox || random.nextBoolean();
    }

    static void run(long seed) {
        new ErasedCopiesSimulation(seed).run();
    }

    private void run() {
        for (int step = 0; step < 60; step++) {
            time.pass(1);
            switch (random.nextInt(9)) {
                case 0 -> write("");
                case 1 -> IntStream.range(0, random.nextInt(10)).forEach(any -> log.append("other", "other"));
                case 2 -> restore();
                case 3, 4 -> relay();
                case 5, 6 -> consume();
                default -> write("event " + step);
            }
        }
        time.pass(1);
        relay();
        consume();
        live().findAny().ifPresent(entry -> log.erase(entry.offset()));
        consume();
        Set<String> logged = live().map(ErasedCopiesSimulation::eventOf).collect(Collectors.toSet());
        check(COPIES, copies.keySet().equals(logged), () -> copies.keySet() + " for " + logged);
    }

    private static String eventOf(Entry entry) {
        return entry.message().replace(SimulatedDatabase.RENAMED, "");
    }

    private Stream<Entry> live() {
        return log.entries.stream().filter(entry -> log.isOrder(entry.offset()));
    }

    private void write(String message) {
        Row row = new Row();
        row.stream = "order-" + random.nextInt(2);
        row.message = message;
        outbox.add(row);
    }

    /** Sends the backlog with its receipt, and then carries out the erasures, which also delete their rows. */
    private void relay() {
        for (Row row : outbox) {
            if (row.offset == Long.MAX_VALUE) {
                row.offset = row.message.isEmpty() ? log.end() : log.append(row.stream, row.message);
            }
        }
        log.append("outbox:shop", "receipt");
        for (Row row : List.copyOf(outbox)) {
            if (row.message.isEmpty() && !row.isErased) {
                row.isErased = true;
                log.append(Erasure.STREAM, new Erasure(row.stream, row.offset).message(""));
                log.of(row.stream)
                        .map(Entry::offset)
                        .filter(offset -> offset < row.offset)
                        .forEach(log.erased::add);
                outbox.removeIf(
                        old -> old.stream.equals(row.stream) && !old.message.isEmpty() && old.offset < row.offset);
            }
        }
    }

    /** A backup contains whole appends. A lost event may return under a new name of its type, which only an inbox recognises. */
    private void restore() {
        int end = Math.max(0, log.end() - random.nextInt(30));
        while (end > 0 && log.entries.get(end - 1).stream().startsWith("order-")) {
            end--;
        }
        log.restore(end);
        log.erased.removeIf(offset -> offset >= log.end());
        position = log.lastPosition().map(last -> (int) last.offset()).orElse(0);
        for (Row row : outbox) {
            row.offset = row.offset < end ? row.offset : Long.MAX_VALUE;
            row.isErased = false;
            if (hasInbox && row.offset >= end && !row.message.isEmpty() && random.nextBoolean()) {
                row.message += SimulatedDatabase.RENAMED;
            }
        }
    }

    private void consume() {
        ErasureSearch search = new ErasureSearch(
                new SimulatedPositionLog(log, Calls.RELIABLE, () -> {}),
                BILLING,
                Optional.of(store).filter(any -> hasInbox));
        for (; position < log.end(); position++) {
            Entry entry = log.entries.get(position);
            Runnable handler = () -> copies.put(eventOf(entry), entry);
            if (Erasure.STREAM.equals(entry.stream()) && !isJava) {
                Erasure erasure = Erasure.parse(position, entry.message()).orElseThrow();
                copies.values()
                        .removeIf(copy -> erasure.selects(copy.offset(), copy.stream())
                                || erasure.streams().equals(copy.stream())
                                        && live().map(EntryMark::of).noneMatch(EntryMark.of(copy)::equals));
            } else if (Erasure.STREAM.equals(entry.stream())) {
                ErasedEntries erased = search.find(entry);
                copies.values().removeIf(copy -> erased.contains(copy.stream(), copy.offset(), copy.timestamp()));
            } else if (log.isOrder(position) && hasInbox) {
                claim.handleOnce(new Attempt(entry, position, 0, Attempt.Retry.NONE), false, handler);
            } else if (log.isOrder(position)) {
                handler.run();
            }
        }
        log.append(BILLING.positionStream(), "position");
    }
}
