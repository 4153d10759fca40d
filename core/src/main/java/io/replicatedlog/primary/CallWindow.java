package io.replicatedlog.primary;

import io.replicatedlog.primary.ReplicationProgress.Call;
import io.replicatedlog.protocol.Acknowledgement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The calls in flight to one secondary. Each continues where the previous one ends, but calls and answers may overtake each other. A
 * call stays in the window until it is answered and the secondary holds its entries; a batch that arrives early waits in the secondary's
 * reorder buffer, and the answer to an earlier call then covers it.
 *
 * <p>After any doubt about what the secondary holds, all calls in flight are outdated: their answers are ignored, and no call starts
 * until they have ended. So an old answer never undoes the news of a loss or a refusal.
 *
 * <p>Not thread-safe: guarded by the monitor of {@link ReplicationProgress}.
 */
final class CallWindow {

    private final LinkPace pace;

    /** The oldest first. */
    private final Deque<Flight> flights = new ArrayDeque<>();

    /** The end in the last answer that counted, or the start of the first call. */
    private long held;

    /** The end of the entries that were sent. */
    private long sentEnd;

    private long lastSentMs;
    private boolean isInDoubt;

    private static final class Flight {
        private final Call call;
        private final long startMs;

        /** What the secondary had acknowledged before this call. An answer with less shows a loss. */
        private final long heldBefore;

        private boolean isSent;
        private boolean isAnswered;
        private long end;
        private int bytes;

        /** The bytes in flight once this call was sent. */
        private long load;

        Flight(Call call, long startMs, long heldBefore) {
            this.call = call;
            this.startMs = startMs;
            this.heldBefore = heldBefore;
        }

        @SuppressWarnings("PMD.CompareObjectsWithEquals") // a call that has ended may equal a later one
        boolean isOf(Call other) {
            return call == other;
        }
    }

    CallWindow(LinkPace pace) {
        this.pace = pace;
    }

    boolean isEmpty() {
        return flights.isEmpty();
    }

    /** The start of the oldest call; empty without one. */
    OptionalLong sinceMs() {
        return flights.isEmpty() ? OptionalLong.empty() : OptionalLong.of(flights.getFirst().startMs);
    }

    /** The first offset of a call that joins those in flight. */
    long nextOffset() {
        return Math.max(sentEnd, held);
    }

    /** The earliest time at which a call may join those in flight; empty if it must wait for one of them. */
    OptionalLong nextCallMs() {
        boolean isOpen = !flights.isEmpty() && !isInDoubt && flights.getLast().isSent;
        return isOpen && pace.hasRoom(flights.size(), largeCalls(), bytes())
                ? OptionalLong.of(lastSentMs + pace.gapMs(flights.getLast().bytes))
                : OptionalLong.empty();
    }

    void add(long nowMs, Call call) {
        if (flights.isEmpty()) {
            held = call.from();
            isInDoubt = false;
        }
        flights.add(new Flight(call, nowMs, held));
    }

    /** Notes the content of the last call, which allows the next one. */
    void sent(long nowMs, long end, int bytes) {
        Flight flight = flights.getLast();
        flight.isSent = true;
        flight.end = end;
        flight.bytes = bytes;
        flight.load = bytes();
        sentEnd = end;
        lastSentMs = nowMs;
    }

    boolean isBulk() {
        return !pace.isSmall(bytes());
    }

    /** Returns whether a call has joined others that are still in flight. */
    boolean overlaps(Call call) {
        return !flights.isEmpty() && !flights.getFirst().isOf(call);
    }

    /** Returns whether there was a doubt since this call started. */
    boolean isOutdated(Call call) {
        return isInDoubt && find(call).isPresent();
    }

    /**
     * Returns whether a newer answer has overtaken this one, which would lower the acknowledged offset. An answer that proves a loss is
     * never ignored for that.
     */
    boolean isOvertaken(Call call, Acknowledgement answer) {
        return answer.end() < held && !showsLoss(flight(call), answer);
    }

    private static boolean showsLoss(Flight flight, Acknowledgement answer) {
        return !answer.isComplete() || answer.end() < flight.heldBefore;
    }

    /** Returns whether the secondary had acknowledged everything before this call, and has taken none of its entries. */
    boolean isRejected(Call call, Acknowledgement answer) {
        Flight flight = flight(call);
        return flight.bytes > 0 && flight.heldBefore == call.from() && answer.end() == call.from();
    }

    /** Counts an answer that is neither outdated nor overtaken. */
    void acknowledged(long nowMs, Call call, Acknowledgement answer, long callNs) {
        Flight flight = flight(call);
        held = answer.end();
        pace.timed(nowMs, callNs, answer.times(), flight.load);
        answered(nowMs, call);
        if (showsLoss(flight, answer)) {
            doubt();
        }
    }

    /** Notes that a call has its answer. Once all earlier calls have theirs, entries that are still missing were dropped. */
    void answered(long nowMs, Call call) {
        flight(call).isAnswered = true;
        for (Iterator<Flight> each = flights.iterator(); each.hasNext(); ) {
            Flight flight = each.next();
            if (flight.isAnswered && flight.end <= held) {
                each.remove();
                pace.delivered(flight.load, nowMs - flight.startMs);
            }
        }
        if (!flights.isEmpty() && flights.getFirst().isAnswered) {
            doubt();
        }
    }

    /** Ends a call whose effect is unknown. */
    void lost(Call call) {
        find(call).ifPresent(flights::remove);
        doubt();
    }

    /** Makes the calls in flight outdated, unless there is only one: its answer cannot be overtaken. */
    void restart() {
        if (flights.size() > 1) {
            doubt();
        }
    }

    private void doubt() {
        flights.removeIf(flight -> flight.isAnswered);
        isInDoubt = true;
        pace.forget();
    }

    private int largeCalls() {
        int count = 0;
        for (Flight flight : flights) {
            count += pace.isSmall(flight.bytes) ? 0 : 1;
        }
        return count;
    }

    private long bytes() {
        long sum = 0;
        for (Flight flight : flights) {
            sum += flight.bytes;
        }
        return sum;
    }

    private Flight flight(Call call) {
        return find(call).orElseThrow();
    }

    private Optional<Flight> find(Call call) {
        for (Flight flight : flights) {
            if (flight.isOf(call)) {
                return Optional.of(flight);
            }
        }
        return Optional.empty();
    }
}
