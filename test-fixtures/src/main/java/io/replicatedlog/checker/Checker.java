package io.replicatedlog.checker;

import io.replicatedlog.checker.History.Append;
import io.replicatedlog.checker.History.Change;
import io.replicatedlog.checker.History.Commit;
import io.replicatedlog.checker.History.Conflict;
import io.replicatedlog.checker.History.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Checks a history against the guarantees of the log. All nodes must have shown their logs once more after the last
 * fault.
 *
 * <p>For repeated appends only the final logs count: a former primary may have stored the first request and lost it, and
 * a node may show that entry until a later primary truncates its log.
 */
public final class Checker {

    private final List<String> violations = new ArrayList<>();
    private final Map<String, Append> byMessage = new HashMap<>();
    private final History history;
    private final int survivingW;
    private final int majority;

    private Checker(History history, int survivingW, int majority) {
        this.history = history;
        this.survivingW = survivingW;
        this.majority = majority;
        history.appends().forEach(append -> {
            if (byMessage.put(append.message(), append) != null) {
                throw new IllegalArgumentException("Two clients sent the same message: " + append.message());
            }
        });
    }

    /**
     * Describes all violations; empty if there are none.
     *
     * @param survivingW the lowest write concern with which acknowledged entries survive all faults of the history
     * @param majority the number of nodes whose entries survive, independent of the write concern
     */
    public static List<String> violations(History history, int survivingW, int majority) {
        Checker checker = new Checker(history, survivingW, majority);
        history.changes().forEach(checker::check);
        checker.checkCommits();
        checker.checkFinalLogs();
        return List.copyOf(checker.violations);
    }

    private void check(Change change) {
        for (int i = 0; i < change.shown().size(); i++) {
            checkShown(change.node(), change.from() + i, change.shown().get(i));
        }
        for (String message : change.removed()) {
            Append append = byMessage.get(message);
            if (!change.storageLost() && survives(append) && !append.repeated()) {
                violation("an acknowledged entry was removed", change.node() + " showed " + append);
            }
        }
    }

    private void checkShown(String node, long offset, String message) {
        Append append = byMessage.get(message);
        if (append == null) {
            if (!history.wasThere(message)) {
                violation("an unknown message", node + " shows \"" + message + "\" at " + offset);
            }
        } else if (append.outcome() == Outcome.REFUSED && !append.repeated()) {
            violation("a refused message", node + " shows " + append + " at " + offset);
        } else if (append.offset() >= 0 && append.offset() != offset && !append.repeated()) {
            violation("a wrong offset in an answer", node + " shows " + append + " at " + offset);
        }
    }

    /** Checks that committed entries never decrease on a node, are the same on all nodes, and are in the final logs. */
    private void checkCommits() {
        List<String> known = new ArrayList<>();
        for (Commit commit : history.commits()) {
            List<String> committed = commit.committed();
            if (committed.size() < commit.before()) {
                violation(
                        "a lower committed offset",
                        commit.node() + " showed " + commit.before() + ", and shows " + committed.size());
            }
            int same = Math.min(known.size(), committed.size());
            if (!known.subList(0, same).equals(committed.subList(0, same))) {
                violation(
                        "committed entries differ",
                        commit.node() + " shows " + brief(committed) + ", another node " + brief(known));
            }
            known.addAll(committed.subList(same, committed.size()));
        }
        history.lastShown().forEach((node, log) -> {
            if (log.size() < known.size() || !log.subList(0, known.size()).equals(known)) {
                violation("a committed entry is lost", node + " shows " + brief(log) + " of " + brief(known));
            }
        });
    }

    private void checkFinalLogs() {
        Map<String, List<String>> logs = history.lastShown();
        logs.values().stream().findFirst().ifPresent(log -> {
            logs.forEach((node, other) -> {
                if (!log.equals(other)) {
                    violation("logs differ", node + " shows " + brief(other) + ", another node " + brief(log));
                }
            });
            checkFinalLog(log);
        });
    }

    private void checkFinalLog(List<String> log) {
        Map<String, Long> offsets = new HashMap<>();
        for (int offset = 0; offset < log.size(); offset++) {
            Long before = offsets.put(log.get(offset), (long) offset);
            if (before != null && byMessage.containsKey(log.get(offset))) {
                violation("a duplicate message", log.get(offset) + " at " + before + " and " + offset);
            }
        }
        for (Append append : byMessage.values()) {
            Long offset = offsets.get(append.message());
            if (survives(append) && offset == null) {
                violation("an acknowledged entry is lost", append.toString());
            } else if (survives(append) && append.repeated() && offset != append.offset()) {
                violation("a wrong offset in an answer", append + " is at " + offset + " in the end");
            } else if (append.outcome() == Outcome.REFUSED && append.repeated() && offset != null) {
                violation("a refused message", append + " is at " + offset + " in the end");
            }
        }
        history.groups().forEach(group -> checkGroup(group, log, offsets));
        checkOrder(offsets);
        NavigableMap<Long, Long> ends = acknowledgedEnds(offsets);
        history.conflicts()
                .forEach(conflict -> checkConflict(
                        conflict, log, ends.floorEntry(conflict.start()).getValue()));
    }

    /** By time, the offset below which clients knew the entries to be safe. */
    private NavigableMap<Long, Long> acknowledgedEnds(Map<String, Long> offsets) {
        NavigableMap<Long, Long> ends = new TreeMap<>(Map.of(Long.MIN_VALUE, 0L));
        byMessage.values().stream()
                .filter(append -> survives(append) && offsets.containsKey(append.message()))
                .sorted(Comparator.comparingLong(Append::end))
                .forEach(append -> ends.put(
                        append.end(), Math.max(ends.lastEntry().getValue(), offsets.get(append.message()) + 1)));
        return ends;
    }

    /**
     * Checks that the final log was, at some time between the request and the answer, as a conflict describes it.
     *
     * @param least the log had this many entries when the request was sent
     */
    private void checkConflict(Conflict conflict, List<String> log, long least) {
        int next = (int) conflict.next();
        if (next <= conflict.expected() && conflict.expected() <= Math.max(least, next)) {
            violation("a conflict although the condition held", conflict + ", with " + least + " entries");
        }
        if (next == 0) {
            return; // the stream may have been trimmed
        }
        Optional<String> named = log.stream().skip(next - 1L).findFirst().filter(conflict.stream());
        if (named.isEmpty()
                || named.map(byMessage::get)
                        .filter(append -> append.start() > conflict.end())
                        .isPresent()) {
            violation("a conflict with an entry that is lost", conflict.toString());
        } else if (next < least && log.subList(next, (int) least).stream().anyMatch(conflict.stream())) {
            violation("an outdated conflict", conflict + ", with " + least + " entries");
        }
    }

    /** Checks that the log holds all messages of an append at consecutive offsets, or none of them. */
    private void checkGroup(List<String> group, List<String> log, Map<String, Long> offsets) {
        long first = offsets.getOrDefault(group.get(0), (long) log.size());
        long end = Math.min(first + group.size(), log.size());
        boolean isComplete = log.subList((int) first, (int) end).equals(group);
        if (!isComplete && group.stream().anyMatch(offsets::containsKey)) {
            violation(
                    "an incomplete append",
                    group + " at " + group.stream().map(offsets::get).toList());
        }
    }

    /** Checks that an append that ended before another one started has a lower offset. */
    private void checkOrder(Map<String, Long> offsets) {
        List<Append> byStart = byMessage.values().stream()
                .filter(append -> offsets.containsKey(append.message()))
                .sorted(Comparator.comparingLong(Append::start))
                .toList();
        PriorityQueue<Append> underWay = new PriorityQueue<>(Comparator.comparingLong(Append::end));
        Append highest = null;
        for (Append append : byStart) {
            while (!underWay.isEmpty() && underWay.peek().end() < append.start()) {
                Append ended = underWay.poll();
                if (highest == null || offsets.get(ended.message()) > offsets.get(highest.message())) {
                    highest = ended;
                }
            }
            if (highest != null && offsets.get(highest.message()) > offsets.get(append.message())) {
                violation("a wrong order", append + " comes before " + highest);
            }
            underWay.add(append);
        }
    }

    private boolean survives(Append append) {
        return append != null
                && (append.acks() >= majority
                        || append.outcome() == Outcome.ACKNOWLEDGED && append.acks() >= survivingW);
    }

    private void violation(String guarantee, String details) {
        violations.add(guarantee + ": " + details);
    }

    private static String brief(List<String> log) {
        return log.size() + " entries ending with " + log.subList(Math.max(0, log.size() - 3), log.size());
    }
}
