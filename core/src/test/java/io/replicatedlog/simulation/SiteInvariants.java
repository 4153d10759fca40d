package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.Lineage;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.sites.SiteCommands;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The promises of two sites. It records the committed entries of every log, and compares each node and each response with them.
 */
final class SiteInvariants {

    /** What has happened in the run. */
    final Set<String> seen = new HashSet<>();

    private final List<Node> nodes;
    private final VirtualTime time;

    /** By log and offset. */
    private final Map<UUID, TreeMap<Long, Entry>> committed = new HashMap<>();

    private final Map<UUID, Lineage> lineages = new HashMap<>();

    /** By log, its start when it began. A forced takeover of an unfinished copy gives up the rules below that. */
    private final Map<UUID, Long> firstStarts = new HashMap<>();

    /** By log, the end of its entries over time. */
    private final Map<UUID, TreeMap<Long, Long>> ends = new HashMap<>();

    /** By log, the highest turn in which a primary was established, and its site. */
    private final Map<UUID, Integer> turns = new HashMap<>();

    private final List<Acknowledged> acknowledged = new ArrayList<>();
    private final Map<Node, Checked> checked = new HashMap<>();

    /** A secondary trims as soon as it has the trimmed entries. */
    private final Map<Node, Long> trimmedAsMember = new HashMap<>();

    /** The entries that a node knew to be committed when it was last looked at. */
    private record Checked(UUID logId, int process, long incarnation, long start, long end) {}

    record Acknowledged(UUID logId, long offset, String message) {}

    SiteInvariants(List<Node> nodes, VirtualTime time) {
        this.nodes = nodes;
        this.time = time;
    }

    /** Ends the run from a task of its own, because the product could swallow the error. */
    private void check(Runnable assertions) {
        try {
            assertions.run();
        } catch (AssertionError e) {
            time.after(0, () -> {
                throw e;
            });
        }
    }

    /** Runs after each step. */
    void observe() {
        check(() -> {
            for (Node node : nodes) {
                if (node.knowsLog()) {
                    observe(node);
                }
            }
        });
    }

    /** Every node that has committed an offset of a log has the same entry there, and so has an ancestor below the fork. */
    private void observe(Node node) {
        Identity own = node.identity();
        UUID logId = own.logId().orElseThrow();
        Log log = node.log();
        long end = Math.min(node.committed(), log.durable());
        Checked now = new Checked(logId, node.machine.incarnation(), log.incarnation(), log.start(), end);
        Checked before = checked.put(node, now);
        if (now.equals(before) && !node.isPrimary()) {
            return;
        }
        if (own.members().filter(list -> list.contains(node.member)).isPresent()) {
            trimmedAsMember.put(node, log.start());
        }
        if (node.isPrimary()) {
            turns.merge(logId, own.turn(), Math::max);
        }
        if (now.equals(before)) {
            return;
        }
        firstStarts.putIfAbsent(logId, log.start());
        if (!own.lineage().equals(lineages.computeIfAbsent(logId, _ -> own.lineage()))) {
            throw new AssertionError(node + " has another lineage for log " + logId);
        }
        boolean continues = before != null
                && new Checked(before.logId(), before.process(), before.incarnation(), now.start(), end).equals(now);
        for (long offset = Math.max(log.start(), continues ? before.end() : 0); offset < end; offset++) {
            Entry entry = log.read(offset, 1, 1).entryAt(offset);
            Entry first = entriesOf(own.lineage().originOf(offset, logId)).putIfAbsent(offset, entry);
            if (first != null && !first.erased().equals(entry.erased())) {
                throw new AssertionError(node + " has committed " + entry + " instead of " + first);
            }
        }
        TreeMap<Long, Long> grown = ends.computeIfAbsent(logId, _ -> new TreeMap<>(Map.of(-1L, 0L)));
        if (end > grown.lastEntry().getValue()) {
            grown.put(time.nowMs(), end);
        }
    }

    private TreeMap<Long, Entry> entriesOf(UUID origin) {
        return committed.computeIfAbsent(origin, _ -> new TreeMap<>());
    }

    /** The committed entries of a log, with those of its ancestors. */
    private List<Entry> historyOf(Identity node, long end) {
        UUID logId = node.logId().orElseThrow();
        return LongStream.range(0, end)
                .mapToObj(offset ->
                        entriesOf(node.lineage().originOf(offset, logId)).get(offset))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Once a site has had a primary, no primary of an earlier turn confirms a read or commits an append that began later. */
    Runnable begin(Node primary) {
        Identity own = primary.identity();
        boolean isOver = turns.getOrDefault(own.logId().orElseThrow(), 0) > own.turn();
        int process = primary.machine.incarnation();
        return () -> check(() -> assertThat(isOver
                        && primary.machine.incarnation() == process
                        && primary.identity().turn() == own.turn())
                .as("%s has served a request after its turn", primary)
                .isFalse());
    }

    /** A repeated key names the same entry again. */
    void acknowledged(Acknowledged append) {
        acknowledged.add(append);
    }

    /** The lag is never too low: a node has everything that was committed that long ago. */
    void checkLag(Node node, long graceMs) {
        node.process()
                .site()
                .state()
                .filter(_ -> node.process().site().isUpToDate())
                .ifPresent(state -> {
                    long thenMs = time.nowMs() - state.lagMs().orElseThrow() - graceMs;
                    long due = ends.get(node.identity().logId().orElseThrow())
                            .floorEntry(Math.max(-1, thenMs))
                            .getValue();
                    check(() -> assertThat(node.committed())
                            .as("the entries of %s with a lag of %s", node, state.lagMs())
                            .isGreaterThanOrEqualTo(due));
                });
    }

    /** A node that serves reads has every rule, and shows no message that an erasure among its entries selects. */
    void checkServes(Node node) {
        if (node.identity()
                        .members()
                        .filter(list -> !list.contains(node.member))
                        .isEmpty()
                || !node.disk.isComplete()) {
            return;
        }
        observe();
        long end = node.readableEnd(ReadLevel.COMMITTED);
        List<Entry> history = historyOf(node.identity(), end);
        long firstStart = firstStarts.getOrDefault(node.identity().logId().orElseThrow(), 0L);
        RuleBook book = RuleBook.EMPTY.after(history.stream()
                .filter(entry -> entry.kind() == Entry.Kind.RULES && entry.offset() >= firstStart)
                .toList());
        check(() -> assertThat(node.log().start())
                .as("the start of the standby node %s", node)
                .isLessThanOrEqualTo(Math.max(book.neededFrom(), trimmedAsMember.getOrDefault(node, 0L))));
    }

    /** The printed fork is the log's. */
    void tookOver(SiteCommands.Outcome outcome) {
        observe();
        check(() -> {
            Lineage.Fork last = lineages.get(outcome.logId()).forks().getLast();
            assertThat(outcome.fork().map(fork -> new Lineage.Fork(fork.offset(), fork.parent())))
                    .contains(last);
        });
    }

    /**
     * At the end, every acknowledged entry is in the log once, or lies beyond a fork and is saved.
     *
     * @param saved the entries of the backups that rejoining has made
     */
    void checkNothingIsLost(Node primary, Set<Entry> saved) {
        Identity own = primary.identity();
        UUID logId = own.logId().orElseThrow();
        List<Entry> history = historyOf(own, primary.committed());
        assertThat(history).as("the log has no gap").hasSize((int) primary.committed());
        long highestTrim = trims.values().stream().reduce(0L, Math::max);
        assertThat(history.stream()
                        .filter(entry -> entry.offset() >= highestTrim) // a trim forgets keys
                        .map(entry -> Entry.fingerprint(entry.key()))
                        .filter(key -> !key.isEmpty()))
                .doesNotHaveDuplicates();
        for (Acknowledged append : acknowledged) {
            Lineage theirs = lineages.get(append.logId());
            Entry entry =
                    entriesOf(theirs.originOf(append.offset(), append.logId())).get(append.offset());
            assertThat(entry).as("%s", append).isNotNull();
            assertThat(entry.message()).isIn(append.message(), "");
            if (append.offset()
                    < own.lineage().sharedWith(logId, theirs, append.logId()).orElseThrow()) {
                assertThat(history.get((int) append.offset())).isEqualTo(entry);
            } else {
                seen.add("lost entries");
                assertThat(saved.contains(entry.erased()) || trimmed(append.logId()) > append.offset())
                        .as("%s is saved, unless its own site has trimmed it", append)
                        .isTrue();
            }
        }
    }

    /** By log, how far an operator has trimmed it. */
    private final Map<UUID, Long> trims = new HashMap<>();

    void trims(UUID logId, long before) {
        trims.merge(logId, before, Math::max);
    }

    private long trimmed(UUID logId) {
        return lineages.entrySet().stream()
                .filter(log -> log.getKey().equals(logId)
                        || log.getValue().forkFrom(logId).isPresent())
                .mapToLong(log -> trims.getOrDefault(log.getKey(), 0L))
                .max()
                .orElse(0);
    }

    /** A node shows each message unless the log erases it, finds it in its stream, and has trimmed no more than the log has. */
    void checkEqual(Node node, Node primary) {
        List<Entry> history = historyOf(primary.identity(), primary.committed());
        List<Erasure> erasures =
                history.stream().flatMap(entry -> entry.asErasure().stream()).toList();
        Identity own = node.identity();
        Set<UUID> line = Stream.concat(own.lineage().forks().stream().map(Lineage.Fork::logId), own.logId().stream())
                .collect(Collectors.toSet());
        boolean isErasedByParent = line.stream()
                .anyMatch(log -> entriesOf(log).values().stream()
                        .anyMatch(entry -> entry.kind() == Entry.Kind.ERASURE && !history.contains(entry)));
        Map<String, List<Long>> streams = new TreeMap<>();
        for (long offset = node.log().start(); offset < primary.committed(); offset++) {
            Entry shown =
                    node.process().shown().one(offset, ReadLevel.COMMITTED).entryAt(offset);
            boolean isErased = !shown.kind().isListed()
                    && erasures.stream().anyMatch(erasure -> erasure.selects(shown.offset(), shown.stream()));
            if (isErased) {
                assertThat(shown.kind()).as("%s at %s", shown, node).isEqualTo(Entry.Kind.ERASED);
            } else if (shown.kind() == Entry.Kind.ERASED) {
                // A standby node may have fetched it from a node that had applied an erasure, which the takeover has
                // then lost.
                assertThat(isErasedByParent)
                        .as("%s is erased at %s", shown, node)
                        .isTrue();
            }
            streams.computeIfAbsent(shown.stream(), _ -> new ArrayList<>()).add(offset);
        }
        streams.forEach((name, offsets) -> assertThat(
                        LongStream.of(node.process().streams().offsets(name, 0, Long.MAX_VALUE, Integer.MAX_VALUE))
                                .boxed())
                .as("stream %s at %s", name, node)
                .containsExactlyElementsOf(offsets));
    }
}
