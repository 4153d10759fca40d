package io.replicatedlog.checker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The appends of clients with their answers, and the logs that nodes have shown. Each message is unique.
 *
 * <p>Thread-safe: guarded by its own monitor. The order of the calls to this object is the order of time: an append has
 * ended before another one starts if this object received the answer first.
 */
public final class History {

    /** The answer to an append. */
    public enum Outcome {
        /** As many nodes as the client requested hold the message. */
        ACKNOWLEDGED,
        /** The log holds the message, but fewer nodes than requested held it at the time-out. */
        STORED,
        /** The log does not hold the message. */
        REFUSED,
        /** There was no complete answer, or the node does not know the outcome. */
        UNKNOWN
    }

    /**
     * One append.
     *
     * @param start the time of the first request
     * @param end the time of the answer; {@code Long.MAX_VALUE} if there was none
     * @param offset the offset in the answer; -1 if there was none
     * @param acks the number of nodes that hold the message, according to the answer
     * @param repeated whether the client or a node may have sent the request more than once, under one key
     */
    public record Append(
            int client,
            String message,
            int w,
            long start,
            long end,
            Outcome outcome,
            long offset,
            int acks,
            boolean repeated) {}

    /**
     * The answer that the condition of an append does not hold.
     *
     * @param start the time of the request that got this answer
     * @param end the time of the answer
     * @param stream selects the messages that the condition is about
     * @param expected the client expected none of these messages from this offset on
     * @param next the offset behind the last of these messages, according to the answer
     */
    public record Conflict(long start, long end, Predicate<String> stream, long expected, long next) {}

    /**
     * A change of the log that a node shows.
     *
     * @param from the first offset that has changed
     * @param removed the messages that the node showed from there on
     * @param shown the messages that the node shows from there on now
     * @param storageLost whether the node had lost its storage meanwhile
     */
    public record Change(String node, long from, List<String> removed, List<String> shown, boolean storageLost) {}

    /**
     * A change of the committed entries that a node shows.
     *
     * @param before the number of committed entries that the same process showed before; 0 if it showed none
     * @param committed all committed messages now
     */
    public record Commit(String node, int before, List<String> committed) {}

    private final List<Call> calls = new ArrayList<>();
    private final List<List<String>> groups = new ArrayList<>();
    private final Set<String> earlier = new HashSet<>();
    private final List<Conflict> conflicts = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final List<Commit> commits = new ArrayList<>();
    private final Map<String, List<String>> lastShown = new HashMap<>();
    private final Map<String, Integer> lastCommitted = new HashMap<>();

    /** The nodes that have lost their storage since they last showed their log. */
    private final Set<String> withoutStorage = new HashSet<>();

    private long clock;

    /** An append that may still be answered. An append without an answer may reach the log at any later time. */
    public final class Call {
        private final int client;
        private final String message;
        private final int w;
        private final long start = clock++;
        private long end = Long.MAX_VALUE;
        private Outcome outcome = Outcome.UNKNOWN;
        private long offset = -1;
        private int acks;
        private boolean repeated;

        private Call(int client, String message, int w) {
            this.client = client;
            this.message = message;
            this.w = w;
        }

        public void acknowledged(long offset) {
            end(Outcome.ACKNOWLEDGED, offset, w);
        }

        public void stored(long offset, int acks) {
            end(Outcome.STORED, offset, acks);
        }

        public void refused() {
            end(Outcome.REFUSED, -1, 0);
        }

        public void unknown() {
            end(Outcome.UNKNOWN, -1, 0);
        }

        /** The client repeats the request under the same key, or a node may do so. */
        public void repeated() {
            synchronized (History.this) {
                repeated = true;
            }
        }

        private void end(Outcome outcome, long offset, int acks) {
            synchronized (History.this) {
                if (end != Long.MAX_VALUE) {
                    throw new IllegalStateException("answered twice: " + append());
                }
                this.end = clock++;
                this.outcome = outcome;
                this.offset = offset;
                this.acks = acks;
            }
        }

        private Append append() {
            return new Append(client, message, w, start, end, outcome, offset, acks, repeated);
        }
    }

    /** The log holds these messages, although no client of this history has appended them. */
    public synchronized void isThere(Collection<String> messages) {
        earlier.addAll(messages);
    }

    /** Returns whether a message is in the log without an append of this history. */
    public synchronized boolean wasThere(String message) {
        return earlier.contains(message);
    }

    /** A client starts to append a message. */
    public synchronized Call append(int client, String message, int w) {
        Call call = new Call(client, message, w);
        calls.add(call);
        return call;
    }

    /** The present time. */
    public synchronized long now() {
        return clock++;
    }

    /** A client receives a {@link Conflict}. */
    public synchronized void conflict(long start, Predicate<String> stream, long expected, long next) {
        conflicts.add(new Conflict(start, clock++, stream, expected, next));
    }

    /** A client appends these messages in one request. {@link #append} receives each of them as well. */
    public synchronized void together(List<String> messages) {
        groups.add(List.copyOf(messages));
    }

    /** A node shows this log now. */
    public synchronized void shows(String node, List<String> log) {
        List<String> before = lastShown.getOrDefault(node, List.of());
        int from = 0;
        while (from < Math.min(before.size(), log.size()) && before.get(from).equals(log.get(from))) {
            from++;
        }
        changes.add(new Change(
                node,
                from,
                List.copyOf(before.subList(from, before.size())),
                List.copyOf(log.subList(from, log.size())),
                withoutStorage.remove(node)));
        lastShown.put(node, List.copyOf(log));
    }

    /** A node shows these entries as committed now. */
    public synchronized void commits(String node, List<String> committed) {
        Integer before = lastCommitted.put(node, committed.size());
        if (before == null || before != committed.size()) {
            commits.add(new Commit(node, before == null ? 0 : before, List.copyOf(committed)));
        }
    }

    /** A node has restarted, and may show fewer entries as committed. */
    public synchronized void restarted(String node) {
        lastCommitted.remove(node);
    }

    /** A node has lost its storage, and may show fewer entries. */
    public synchronized void storageLost(String node) {
        withoutStorage.add(node);
    }

    /** A node is no longer a member, and does not receive all entries. */
    public synchronized void removed(String node) {
        lastShown.remove(node);
    }

    public synchronized List<Append> appends() {
        return calls.stream().map(Call::append).toList();
    }

    public synchronized long count(Outcome outcome) {
        return calls.stream().filter(call -> call.outcome == outcome).count();
    }

    /** The messages of each request. */
    public synchronized List<List<String>> groups() {
        return List.copyOf(groups);
    }

    public synchronized List<Conflict> conflicts() {
        return List.copyOf(conflicts);
    }

    public synchronized List<Change> changes() {
        return List.copyOf(changes);
    }

    public synchronized List<Commit> commits() {
        return List.copyOf(commits);
    }

    /** The last log that each node has shown. */
    public synchronized Map<String, List<String>> lastShown() {
        return Map.copyOf(lastShown);
    }
}
