package io.replicatedlog.erasure;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import io.replicatedlog.storage.Note;
import io.replicatedlog.syntax.Erasure;
import io.replicatedlog.syntax.StreamPattern;
import io.replicatedlog.time.Clock;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.logging.Logger;

/**
 * Remembers where each {@linkplain StreamRules#selectionOf selection of expiry} has messages. After a trim only archives have them, and
 * they must expire there too. Entries that were trimmed before this node read them count as messages of every selection.
 *
 * <p>Not thread-safe: a part of {@link Expiry}.
 */
final class UnexpiredMessages {

    /** A span collects the messages of this fraction of the age. */
    static final int SPANS = 100;

    private static final Logger LOG = Logger.getLogger(UnexpiredMessages.class.getName());

    /** Of unread trimmed entries. Each selection costs an erasure. */
    private static final int MAX_SELECTIONS = 100_000;

    private static final long NOTE_PERIOD_MS = 60_000;

    private static final String EPOCH = " in epoch ";

    private final ShownRecords shown;
    private final Note note;
    private final Clock clock;

    /** By selection, in the order of the log; none is empty. */
    private final NavigableMap<String, Deque<Span>> spans = new TreeMap<>();

    /** {@code null} before the first call of {@link #follow}. */
    private StreamRules rules;

    private Optional<UUID> logId = Optional.empty();

    /** All committed entries below this offset were read. */
    private long readEnd;

    /** Of the entry before {@link #readEnd}. */
    private long readEpoch;

    private long notedEnd;
    private long noteDueMs = Long.MIN_VALUE;

    /** Offsets with messages of one selection, both inclusive. */
    private static final class Span {
        long first;
        long last;
        final long closesMs;

        Span(long first, long last, long closesMs) {
            this.first = first;
            this.last = last;
            this.closesMs = closesMs;
        }
    }

    UnexpiredMessages(ShownRecords shown, Note note, Clock clock) {
        this.shown = shown;
        this.note = note;
        this.clock = clock;
    }

    /** Reads the new committed entries of the log with this id. */
    void follow(UUID present, StreamRules next) {
        if (!logId.equals(Optional.of(present))) {
            logId = Optional.of(present);
            rules = next;
            remember();
        }
        forgetLostEntries();
        if (!next.toString().equals(rules.toString())) {
            changeTo(next);
        }
        long nowMs = clock.nowMs();
        long start = shown.log().start();
        if (readEnd < start) {
            allSelections().forEach(selection -> add(selection, readEnd, start - 1, nowMs));
            readUpTo(start);
        }
        long end = shown.readers().end(ReadLevel.COMMITTED);
        while (readEnd < end && read(shown.page(readEnd, end, ReadLevel.COMMITTED), nowMs)) {
            writeDownIfDue();
        }
        writeDownIfDue();
    }

    private List<String> allSelections() {
        List<String> all = rules.selections().limit(MAX_SELECTIONS).toList();
        if (all.size() == MAX_SELECTIONS) {
            LOG.warning("The exceptions to wide rules of expiry make more than " + MAX_SELECTIONS
                    + " selections, so some messages that are already trimmed may not expire in archives");
        }
        return all;
    }

    /** New selections need the log to be read again. For its trimmed part, each inherits the spans of the selection that it was a part of. */
    private void changeTo(StreamRules next) {
        StreamRules former = rules;
        rules = next;
        notedEnd = -1;
        noteDueMs = Long.MIN_VALUE;
        if (next.hasSelectionsOf(former)) {
            return;
        }
        forgetFrom(Math.min(readEnd, shown.log().start()));
        Map<String, Deque<Span>> trimmed = Map.copyOf(spans);
        spans.clear();
        for (String selection : readEnd == 0 ? List.<String>of() : allSelections()) {
            former.selectionOf(selection)
                    .<Collection<Span>>map(wider -> trimmed.getOrDefault(wider, new ArrayDeque<>()))
                    .orElseGet(() -> List.of(new Span(0, readEnd - 1, 0)))
                    .forEach(span -> addClosed(selection, span.first, span.last));
        }
    }

    private void addClosed(String selection, long first, long last) {
        spans.computeIfAbsent(selection, any -> new ArrayDeque<>()).add(new Span(first, last, Long.MIN_VALUE));
    }

    private void readUpTo(long end) {
        readEpoch = shown.log().epochBefore(end);
        readEnd = end;
    }

    /** A log that has lost its last entries gives their offsets to new ones, in a later epoch. */
    private void forgetLostEntries() {
        if (shown.log().epochBefore(readEnd) != readEpoch) {
            forgetFrom(shown.log().stepBack(readEnd, readEpoch));
        }
    }

    private void forgetFrom(long offset) {
        readUpTo(offset);
        spans.values().forEach(known -> {
            known.removeIf(span -> span.first >= offset);
            known.forEach(span -> span.last = Math.min(span.last, offset - 1));
        });
        spans.values().removeIf(Deque::isEmpty);
    }

    private boolean read(Records records, long nowMs) {
        for (; readEnd < records.end(); readEnd++) {
            String stream = records.streamAt(readEnd);
            if (records.kindAt(readEnd) == Entry.Kind.ERASURE) {
                records.entryAt(readEnd).asErasure().ifPresent(this::forget);
            } else if (stream != null && records.kindAt(readEnd) == Entry.Kind.MESSAGE) {
                rules.selectionOf(stream).ifPresent(selection -> add(selection, readEnd, readEnd, nowMs));
            }
        }
        readUpTo(readEnd);
        return !records.isEmpty();
    }

    private void add(String selection, long first, long last, long nowMs) {
        Deque<Span> known = spans.computeIfAbsent(selection, any -> new ArrayDeque<>());
        if (!known.isEmpty() && nowMs <= known.getLast().closesMs) {
            known.getLast().last = last;
        } else {
            known.add(new Span(
                    first,
                    last,
                    nowMs + rules.ruleOf(selection).orElseThrow().age().ms() / SPANS));
        }
    }

    /** Forgets the messages that an erasure selects, if it covers their whole selection. */
    void forget(Erasure erasure) {
        StreamPattern erased = erasure.pattern();
        Map<String, Deque<Span>> near = spans.subMap(
                erased.start(), true, erased.start() + (erased.isPrefix() ? Character.MAX_VALUE : ""), true);
        near.forEach((selection, known) -> {
            if (erased.includes(StreamPattern.of(selection))) {
                known.removeIf(span -> span.last < erasure.before());
                known.forEach(span -> span.first = Math.max(span.first, erasure.before()));
            }
        });
        near.values().removeIf(Deque::isEmpty);
    }

    /** The selections that may have messages. */
    List<String> selections() {
        return List.copyOf(spans.keySet());
    }

    /** No message of a selection is below this offset. */
    long first(String selection) {
        return spans.get(selection).getFirst().first;
    }

    /** Joins the spans that have expired, so that their number stays small on a node that appends no erasure. */
    void joinBelow(String selection, long before) {
        Deque<Span> known = spans.get(selection);
        Span first = known.removeFirst();
        while (!known.isEmpty() && known.getFirst().last < before) {
            first.last = known.removeFirst().last;
        }
        known.addFirst(first);
    }

    /** Begins the note. Release 0.11.0 wrote no epoch after it. */
    private String subject() {
        return logId.orElseThrow() + " " + rules;
    }

    private void remember() {
        spans.clear();
        readEnd = 0;
        List<String> lines = note.load().map(text -> text.lines().toList()).orElse(List.of());
        String[] head = lines.isEmpty() ? new String[] {""} : lines.getFirst().split(EPOCH);
        if (lines.size() >= 2 && head[0].equals(subject())) {
            readEpoch = head.length > 1 ? Long.parseLong(head[1]) : Long.MAX_VALUE;
            readEnd = Long.parseLong(lines.get(1));
            for (String line : lines.subList(2, lines.size())) {
                String[] parts = line.split(" ");
                addClosed(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]));
            }
        }
        notedEnd = readEnd;
    }

    private void writeDownIfDue() {
        if (readEnd != notedEnd && clock.nowMs() >= noteDueMs) {
            StringBuilder text = new StringBuilder(subject() + EPOCH + readEpoch + "\n" + readEnd + "\n");
            spans.forEach((selection, known) ->
                    known.forEach(span -> text.append(selection + " " + span.first + " " + span.last + "\n")));
            note.store(text.toString());
            notedEnd = readEnd;
            noteDueMs = clock.nowMs() + NOTE_PERIOD_MS;
        }
    }
}
