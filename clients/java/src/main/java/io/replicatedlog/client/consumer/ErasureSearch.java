package io.replicatedlog.client.consumer;

import io.replicatedlog.client.FeedEvent;
import io.replicatedlog.client.FeedPage;
import io.replicatedlog.client.consumer.CheckpointStore.EntryMark;
import io.replicatedlog.client.internal.json.ClientJson;
import io.replicatedlog.client.internal.streams.NameOrPrefix;
import jakarta.json.JsonNumber;
import jakarta.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the copies that an erasure selects. The rule: a copy goes if it is older than the erasure's end, unless the log still has its event.
 *
 * <p>Suppose that a handler stored a customer from offset 52, the log was restored, and her event was resent at offset 3. An erasure
 * below 5 must take that copy, so age is also measured in time. If her event was resent at offset 70 instead, an erasure below 60 must
 * leave the copy, because the inbox has dropped the resent event. Without an inbox, the handler has stored the new offset by then.
 * The same exception protects the entries that only seem older, because a clock has gone back.
 */
record ErasureSearch(PositionLog log, Assignment assignment, Optional<CheckpointStore> inbox) {

    private static final int PORTION_ENTRIES = 1_000;
    private static final int PORTION_CHARACTERS = 4_000_000;
    private static final long FIRST_STEP_MS = 32;

    ErasedEntries find(FeedEvent.Entry erasure) {
        JsonObject json = ClientJson.object(erasure.message());
        FeedPage bounds = log.last();
        ErasedEntries found = json.get("offset") instanceof JsonNumber one
                ? ofEntry(one.longValue(), bounds)
                : ofStreams(
                        readable(json.getString("streams")),
                        Math.min(erasure.offset(), ClientJson.number(json, "before")),
                        erasure,
                        bounds);
        if (!log.last().next().logId().equals(erasure.logId())) {
            throw new HandlerUnavailableException("the log was replaced while the handler received an erasure");
        }
        return found;
    }

    /** Of two overlapping selections, one contains the other. The consumer's token may read only its own. */
    private String readable(String erased) {
        NameOrPrefix streams = NameOrPrefix.of(erased);
        return streams.isPrefix()
                        && streams.matches(NameOrPrefix.of(assignment.streams()).start())
                ? assignment.streams()
                : erased;
    }

    private ErasedEntries ofEntry(long offset, FeedPage bounds) {
        return log.read(assignment.streams(), Math.max(offset, bounds.start()), offset + 1)
                .findFirst()
                .map(entry -> ErasedEntries.only(
                        entry.stream(), copiesOf(List.of(entry)).get(0)))
                .orElseGet(() -> ErasedEntries.only(assignment.streams(), new EntryMark(offset, -1)));
    }

    private ErasedEntries ofStreams(String streams, long before, FeedEvent.Entry erasure, FeedPage bounds) {
        ErasedEntries older =
                ErasedEntries.below(streams, before, before < bounds.start() ? 0 : timeAt(before, erasure));
        return older.except(stillLogged(
                older,
                log.read(streams, Math.max(before, bounds.start()), bounds.committed())
                        .iterator()));
    }

    private List<EntryMark> copiesOf(List<FeedEvent.Entry> entries) {
        return inbox.map(store -> store.firstDeliveries(entries))
                .orElseGet(() -> entries.stream().map(EntryMark::of).toList());
    }

    /** Returns the timestamp at an offset. The consumer may not read every stream, so it searches back from the erasure's own time. */
    private long timeAt(long offset, FeedEvent.Entry erasure) {
        long notLater = erasure.timestamp();
        long later = notLater + 1;
        for (long stepMs = FIRST_STEP_MS;
                offset < erasure.offset() && notLater > 0 && log.offsetAt(notLater) > offset;
                stepMs *= FIRST_STEP_MS) {
            later = notLater;
            notLater = Math.max(0, notLater - stepMs);
        }
        while (later - notLater > 1) {
            long middle = (notLater + later) / 2;
            if (log.offsetAt(middle) > offset) {
                later = middle;
            } else {
                notLater = middle;
            }
        }
        return notLater;
    }

    /**
     * Returns the older copies whose events are among the later entries. An expiry leaves most of a prefix, so that search ends at a portion
     * without any. It misses an event that is resent later, which the manual states as a limit.
     */
    private Set<EntryMark> stillLogged(ErasedEntries older, Iterator<FeedEvent.Entry> later) {
        Set<EntryMark> kept = new HashSet<>();
        boolean continues = true;
        while (continues && later.hasNext()) {
            List<FeedEvent.Entry> portion = new ArrayList<>();
            for (long characters = 0;
                    later.hasNext() && portion.size() < PORTION_ENTRIES && characters < PORTION_CHARACTERS; ) {
                FeedEvent.Entry entry = later.next();
                characters += entry.message().length();
                if (!entry.message().isEmpty()) { // an erased entry keeps no copy
                    portion.add(entry);
                }
            }
            List<EntryMark> copies = copiesOf(portion);
            continues = !older.streams().endsWith("*");
            for (int i = 0; i < portion.size(); i++) {
                EntryMark copy = copies.get(i);
                if (older.contains(portion.get(i).stream(), copy.offset(), copy.timestamp())) {
                    kept.add(copy);
                    continues = true;
                }
            }
        }
        return kept;
    }
}
