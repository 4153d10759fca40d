package io.replicatedlog.system.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.replicatedlog.checker.History.Outcome;
import io.replicatedlog.system.fixture.BitFlip;
import io.replicatedlog.system.fixture.Closing;
import io.replicatedlog.system.fixture.Command;
import io.replicatedlog.system.fixture.LibertyCluster;
import io.replicatedlog.system.fixture.LibertyNode;
import io.replicatedlog.system.fixture.Load;
import io.replicatedlog.system.fixture.LogClient;
import io.replicatedlog.system.fixture.Pause;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Three nodes as real processes, with a faulty link in front of each, under the load of clients that call any node. Faults start and
 * heal. After that, nodes must acknowledge appends again within a stated time. At the end the checker compares the clients' answers
 * with the logs that the nodes showed.
 */
final class FaultLab implements AutoCloseable {

    /** Starts when all faults have healed and every node is ready. */
    static final Duration PROGRESS_LIMIT = Duration.ofSeconds(10);

    private static final Duration REPAIR_LIMIT = Duration.ofSeconds(60);
    private static final int CLIENTS = 16;
    private static final int APPENDS_THAT_SHOW_PROGRESS = 50;
    private static final long HOUR_SECONDS = 3_600;
    private static final Duration CLIENT_LIMIT = Duration.ofSeconds(8);

    /** Each large append is a client of its own, with a number above those of all other clients. */
    private static final int FIRST_LARGE_CLIENT = 1_000_000;

    /** The time after which a node looks a name up again. */
    private static final long DNS_CACHE_MS = 1_000;

    /**
     * Faults of a cluster. Of several faults at a time, the lab starts the first in this order first: permanent faults are then
     * present while temporary ones take their course.
     */
    enum Fault {
        /** Waits until nodes are ready, and so cannot run during most other faults. */
        ALL_RESTARTED_IN_TURN,
        /** Waits until the node has repaired itself. */
        BIT_FLIPPED,
        /** An operator removes a secondary from the members and adds it again. The fault ends when the node is a member. */
        MEMBER_LEAVES_AND_RETURNS,
        /** An operator trims half of the committed entries. */
        TRIMMED,
        /** An operator erases a stream and some entries. The nodes rewrite their files during the other faults. */
        ERASED,
        /** Ends after a few seconds, so the other faults meet a node that has been through it. */
        NO_DESCRIPTORS,
        /** No node can look up the name of another. */
        LOOKUPS_FAIL,
        LOOKUPS_HANG,
        LINKS_200_MS,
        LINK_1_MBIT,
        /** Each node sends at 1 to 5 Mbit/s, to clients too. */
        UPLINKS_THIN,
        PACKETS_LOST,
        PACKETS_REPEATED,
        /** Each fsync of every node takes 50 to 600 ms. */
        DISKS_SLOW,
        /** One fsync of a node takes 1 to 5 s, unless the faults end earlier. */
        DISK_STALLS,
        /** As {@link #DISK_STALLS}, on both secondaries at once. */
        SECONDARY_DISKS_STALL,
        FORCES_SLOW,
        FORCES_FAIL,
        FORCES_HANG,
        CLOCK_AN_HOUR_AHEAD,
        CLOCK_AN_HOUR_BEHIND,
        DISK_FULL,
        /** Two disks of three, so no majority has room. */
        DISKS_FULL,
        /** A node receives no packet above 1,400 bytes, from clients either. */
        LARGE_PACKETS_LOST,
        /** The primary's calls lose their packets above 1,400 bytes, and a client appends 2 kB. Lasts until a primary would step down. */
        PRIMARY_LARGE_PACKETS_LOST,
        /** Ends with an open link, and so precedes the faults that hold links. */
        LINK_FLAPS,
        /** The link accepts connections and forwards no bytes. */
        BLACK_HOLE,
        BOTH_BLACK_HOLES,
        REQUESTS_HELD,
        ANSWERS_HELD,
        ANSWERS_LOST,
        CLIENT_ANSWERS_LOST,
        NODE_PARTITIONED,
        PRIMARY_PARTITIONED,
        /** The primary and the other nodes cannot call each other. Clients still reach all of them. */
        PRIMARY_CUT_OFF,
        PRIMARY_FLAPS,
        PRIMARY_KILLED,
        SECONDARY_KILLED,
        ALL_KILLED,
        PRIMARY_STOPPED,
        SECONDARY_RESTARTED_OFTEN,
        CONNECTIONS_RESET,
        PRIMARY_FROZEN,
        SECONDARY_FROZEN
    }

    private final LibertyCluster cluster;
    private final List<FaultyPlace> places;
    private final NameServer names;
    private final Map<LibertyNode, FaultyLink> links = new LinkedHashMap<>();
    private final Map<LibertyNode, Process> tracers = new LinkedHashMap<>();
    private final Map<LibertyNode, Long> observed = new LinkedHashMap<>();
    private final List<FaultyLink> clientLinks;
    private final Random random;
    private final Load load;
    private final Deciders deciders;
    private final LabErasures erasures;
    private final Set<Fault> possible;
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private Duration slowestProgress = Duration.ZERO;

    /** Entries that were trimmed from the start of the log. */
    private final List<String> trimmed = new ArrayList<>();

    private FaultLab(
            LibertyCluster cluster,
            List<FaultyPlace> places,
            NameServer names,
            Map<String, FaultyLink> byUrl,
            Random random) {
        this.cluster = cluster;
        this.places = places;
        this.names = names;
        this.random = random;
        this.possible = possible(places);
        cluster.nodes().forEach(node -> links.put(node, byUrl.get(node.url())));
        this.clientLinks =
                cluster.nodes().stream().map(node -> new FaultyLink(node.url())).toList();
        List<LogClient> clients = clientLinks.stream()
                .map(link -> new LogClient(link.url(), CLIENT_LIMIT))
                .toList();
        this.load = Load.start(clients, CLIENTS);
        this.deciders = new Deciders(clients, load.history());
        this.erasures = new LabErasures(load.history(), random);
    }

    /** Starts nodes and load. */
    static FaultLab start(String name, Random random) throws IOException {
        NameServer names = new NameServer(Path.of("target", "system-tests", name + "-files"));
        // One node keeps its files on the real disk.
        List<FaultyPlace> places = List.of(new FaultyPlace(true), new FaultyPlace(true), new FaultyPlace(false));
        Map<String, FaultyLink> byUrl = new LinkedHashMap<>();
        // Short segments give many files; short time-outs end each fault soon.
        Map<String, String> environment = Map.of(
                "REPLICATEDLOG_SEGMENT_BYTES",
                "100000",
                "REPLICATEDLOG_SCRUB_PERIOD_MS",
                "1000",
                "REPLICATEDLOG_ERASE_PERIOD_MS",
                "2000",
                "REPLICATEDLOG_DISK_TIMEOUT_MS",
                "2000",
                "REQUEST_TIMEOUT_MILLISECONDS",
                "1000",
                "HEALTHCHECK_PERIOD_MILLISECOND",
                "300");
        List<LibertyNode.Place> forNodes =
                places.stream().map(FaultyPlace::forNode).toList();
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            UnaryOperator<String> via = url -> {
                byUrl.put(url, new FaultyLink(url, places.get(0).gateway()));
                String named = namedUrl(byUrl.get(url));
                names.set(URI.create(named).getHost(), places.get(0).gateway());
                return named;
            };
            LibertyCluster cluster =
                    LibertyCluster.prepare(name, LibertyCluster.with(environment, names.environment()), forNodes, via);
            opened.add(cluster);
            cluster.primary().advertise(via.apply(cluster.primary().url()));
            return new FaultLab(cluster.start(), places, names, byUrl, random);
        } catch (RuntimeException | Error e) {
            opened.add(names);
            opened.addAll(byUrl.values());
            opened.addAll(places);
            Closing.all(opened);
            throw e;
        }
    }

    /** The URL at which other nodes call the node behind a link. Only the lab's name server knows its host. */
    private static String namedUrl(FaultyLink link) {
        int port = URI.create(link.url()).getPort();
        return "http://node-" + port + ".test:" + port;
    }

    /** The faults that this machine allows. */
    Set<Fault> possible() {
        return possible;
    }

    private static Set<Fault> possible(List<FaultyPlace> places) {
        Set<Fault> possible = EnumSet.allOf(Fault.class);
        if (!places.stream().allMatch(place -> place.network.isPresent())) {
            possible.removeAll(EnumSet.of(
                    Fault.NODE_PARTITIONED,
                    Fault.PRIMARY_PARTITIONED,
                    Fault.PRIMARY_CUT_OFF,
                    Fault.UPLINKS_THIN,
                    Fault.PACKETS_LOST,
                    Fault.LARGE_PACKETS_LOST,
                    Fault.PRIMARY_LARGE_PACKETS_LOST,
                    Fault.PACKETS_REPEATED));
        }
        if (places.subList(0, 2).stream().anyMatch(place -> place.disk.isEmpty())) {
            possible.removeAll(EnumSet.of(Fault.DISK_FULL, Fault.DISKS_FULL));
        }
        if (places.stream().anyMatch(place -> place.fsyncs.isEmpty())) {
            possible.removeAll(EnumSet.of(Fault.DISKS_SLOW, Fault.DISK_STALLS, Fault.SECONDARY_DISKS_STALL));
        }
        if (!DescriptorShortage.isPossible()) {
            possible.remove(Fault.NO_DESCRIPTORS);
        }
        if (!ForceFaults.arePossible()) {
            possible.removeAll(EnumSet.of(Fault.FORCES_SLOW, Fault.FORCES_FAIL, Fault.FORCES_HANG));
        }
        if (places.get(0).clock.isEmpty()) {
            possible.removeAll(EnumSet.of(Fault.CLOCK_AN_HOUR_AHEAD, Fault.CLOCK_AN_HOUR_BEHIND));
        }
        return possible;
    }

    /** Injects faults under load, each while the previous ones last, heals them, and waits until nodes acknowledge appends. */
    void inject(Set<Fault> faults) {
        faults.stream().sorted().forEach(this::start);
        Pause.ofMs(1_000 + random.nextInt(4_000));
        observe();
        heal(faults);
        observe();
    }

    private void start(Fault fault) {
        List<LibertyNode> nodes = cluster.nodes();
        LibertyNode node = nodes.get(random.nextInt(nodes.size()));
        LibertyNode primary = cluster.leader().orElse(node);
        List<LibertyNode> secondaries =
                nodes.stream().filter(other -> other != primary).toList();
        LibertyNode secondary = secondaries.get(random.nextInt(secondaries.size()));
        if (ended(fault, node, primary, secondary)) {
            return;
        }
        injected.merge(fault, 1, Integer::sum);
        FaultyPlace place = places.get(nodes.indexOf(node));
        FaultyPlace ofPrimary = places.get(nodes.indexOf(primary));
        FaultyLink link = links.get(secondary);
        switch (fault) {
            case PRIMARY_KILLED -> primary.kill();
            case SECONDARY_KILLED -> secondary.kill();
            case ALL_KILLED -> nodes.forEach(LibertyNode::kill);
            case PRIMARY_STOPPED -> primary.stop();
            case PRIMARY_FROZEN -> freeze(primary);
            case PRIMARY_PARTITIONED -> ofPrimary.network.orElseThrow().partition();
            case PRIMARY_CUT_OFF -> {
                links.get(primary).hold(true);
                secondaries.forEach(other -> ofPrimary
                        .network
                        .orElseThrow()
                        .block(URI.create(links.get(other).url()).getPort()));
                Pause.ofMs(2_000); // for an election
            }
            case PRIMARY_FLAPS -> flap(secondaries.stream().map(links::get).toList());
            case SECONDARY_FROZEN -> freeze(secondary);
            case BLACK_HOLE -> link.hold(true);
            case REQUESTS_HELD -> link.there.hold(true);
            case ANSWERS_HELD -> link.back.hold(true);
            case LINK_FLAPS -> flap(List.of(link));
            case BOTH_BLACK_HOLES -> secondaries.forEach(both -> links.get(both).hold(true));
            case ANSWERS_LOST -> link.back.cut(true);
            case CLIENT_ANSWERS_LOST -> clientLinks.forEach(each -> each.back.cut(true));
            case CONNECTIONS_RESET -> resetOften();
            case LOOKUPS_FAIL -> breakLookups(names::fail);
            case LOOKUPS_HANG -> breakLookups(names::hang);
            case LINKS_200_MS ->
                links.values().forEach(slow -> {
                    slow.there.delay(100);
                    slow.back.delay(100);
                });
            case LINK_1_MBIT -> link.there.limit(125_000);
            case UPLINKS_THIN ->
                places.forEach(each -> each.network.orElseThrow().limit(1 + random.nextInt(5)));
            case NODE_PARTITIONED -> place.network.orElseThrow().partition();
            case PACKETS_LOST ->
                places.forEach(each -> each.network.orElseThrow().lose());
            case PACKETS_REPEATED ->
                places.forEach(each -> each.network.orElseThrow().repeat());
            case DISK_FULL -> places.get(random.nextInt(2)).disk.orElseThrow().fill();
            case DISKS_FULL ->
                places.subList(0, 2).forEach(each -> each.disk.orElseThrow().fill());
            case LARGE_PACKETS_LOST -> place.network.orElseThrow().loseLargeIncoming();
            case PRIMARY_LARGE_PACKETS_LOST -> loseLargeCalls(primary, secondaries);
            case NO_DESCRIPTORS -> {
                DescriptorShortage shortage = new DescriptorShortage(node);
                try (shortage) {
                    Pause.ofMs(3_000);
                }
            }
            case DISKS_SLOW ->
                places.forEach(each -> each.fsyncs.orElseThrow().delay(Duration.ofMillis(50 + random.nextInt(551))));
            case DISK_STALLS -> stallDisks(List.of(node));
            case SECONDARY_DISKS_STALL -> stallDisks(secondaries);
            case FORCES_SLOW -> trace(node, ForceFaults.SLOW);
            case FORCES_FAIL -> trace(node, ForceFaults.FAIL);
            case FORCES_HANG -> trace(node, ForceFaults.HANG);
            // Only the primary's clock matters: it sets the timestamps of entries and the epoch.
            case CLOCK_AN_HOUR_AHEAD -> ofPrimary.clock.orElseThrow().jump(HOUR_SECONDS);
            case CLOCK_AN_HOUR_BEHIND -> ofPrimary.clock.orElseThrow().jump(-HOUR_SECONDS);
            case SECONDARY_RESTARTED_OFTEN -> restartOften(secondary);
            case ALL_RESTARTED_IN_TURN -> restartInTurn();
            case BIT_FLIPPED -> flipABit(node);
            case MEMBER_LEAVES_AND_RETURNS -> leaveAndReturn(secondary);
            case TRIMMED -> trim();
            case ERASED -> {
                LogClient leader = cluster.awaitLeader().client();
                erasures.eraseSome(leader, () -> messages(leader));
            }
        }
    }

    /** Returns whether another fault has already ended the node that this fault is for. */
    private static boolean ended(Fault fault, LibertyNode node, LibertyNode primary, LibertyNode secondary) {
        return switch (fault) {
            case PRIMARY_KILLED, PRIMARY_STOPPED, PRIMARY_FROZEN -> !primary.isRunning();
            case SECONDARY_KILLED, SECONDARY_FROZEN -> !secondary.isRunning();
            case NO_DESCRIPTORS, FORCES_SLOW, FORCES_FAIL, FORCES_HANG -> !node.isRunning();
            case MEMBER_LEAVES_AND_RETURNS -> !secondary.isRunning() || !primary.isRunning();
            case BIT_FLIPPED -> !node.isRunning() || node.segments().size() < 2;
            default -> false;
        };
    }

    /** Stops the load, waits until all nodes hold the same log, and runs the checker. */
    void judge() {
        load.stop();
        deciders.close();
        cluster.awaitAllCaughtUp();
        cluster.nodes().forEach(erasures::checkGone);
        cluster.nodes().forEach(node -> load.history().shows(node.name(), messages(node.client())));
        load.checkStreams(cluster.nodes());
        load.check();
        assertThat(load.history().conflicts())
                .as("the conflicts that were judged")
                .isNotEmpty();
    }

    /** The injected faults and the outcomes of the appends. */
    String summary() {
        Set<Fault> impossible = EnumSet.complementOf(EnumSet.copyOf(possible));
        return "faults: " + injected
                + (impossible.isEmpty() ? "" : "\nnot possible on this machine: " + impossible)
                + "\nappends: "
                + load.history().count(Outcome.ACKNOWLEDGED) + " acknowledged, "
                + load.history().count(Outcome.STORED) + " stored when their time was up, "
                + load.history().count(Outcome.REFUSED) + " refused, "
                + load.unknown() + " unknown; " + erasures.count()
                + " erased\ndecisions on a condition: " + deciders.decisions() + ", of which "
                + load.history().conflicts().size()
                + " got a conflict\nlongest time without a majority's acknowledgement: "
                + load.longestUnavailability().toMillis() + " ms, until "
                + load.endOfLongestUnavailability().withNano(0) + "; slowest progress after a fault had healed: "
                + slowestProgress.toMillis() + " ms";
    }

    @Override
    public void close() {
        // Closes the nodes first: their tracers end with them.
        List<AutoCloseable> opened = new ArrayList<>(List.of(cluster, load, deciders, names));
        opened.addAll(clientLinks);
        opened.addAll(links.values());
        opened.addAll(places);
        Closing.all(opened);
    }

    private static void freeze(LibertyNode node) {
        node.freeze();
        Pause.ofMs(5_000); // longer than every time-out
        node.thaw();
    }

    /** Resets the connections between the nodes, because only a new connection needs an address. */
    private void breakLookups(Runnable fault) {
        fault.run();
        Pause.ofMs(DNS_CACHE_MS);
        links.values().forEach(FaultyLink::reset);
    }

    /** The load's messages may all fit into small packets. The large append stays open, so the checker accepts any outcome. */
    private void loseLargeCalls(LibertyNode primary, List<LibertyNode> secondaries) {
        NodeNamespace network =
                places.get(cluster.nodes().indexOf(primary)).network.orElseThrow();
        secondaries.forEach(
                other -> network.loseLargeTo(URI.create(links.get(other).url()).getPort()));
        int client = FIRST_LARGE_CLIENT + injected.get(Fault.PRIMARY_LARGE_PACKETS_LOST);
        String message = "large " + client + " " + "x".repeat(2_000);
        load.history().append(client, message, 2);
        new LogClient(primary.url(), CLIENT_LIMIT).appendAsync(message, 2);
        Pause.ofMs(5_000); // for an election
    }

    private void stallDisks(List<LibertyNode> together) {
        Duration stall = Duration.ofMillis(1_000 + random.nextInt(4_000));
        together.forEach(node ->
                places.get(cluster.nodes().indexOf(node)).fsyncs.orElseThrow().stall(stall));
    }

    /** Starts a tracer; a process has one tracer at a time, so a later fault replaces an earlier one. */
    private void trace(LibertyNode node, String what) {
        if (tracers.containsKey(node)) {
            Command.stop(tracers.remove(node));
        }
        tracers.put(node, ForceFaults.inject(node, what));
    }

    private void flap(List<FaultyLink> together) {
        for (int i = 0; i < 10; i++) {
            boolean isHeld = i % 2 == 0;
            together.forEach(link -> link.hold(isHeld));
            Pause.ofMs(100 + random.nextInt(600));
        }
    }

    private void resetOften() {
        for (int i = 0; i < 20; i++) {
            links.values().forEach(FaultyLink::reset);
            clientLinks.forEach(FaultyLink::reset);
            Pause.ofMs(random.nextInt(200));
        }
    }

    private void restartOften(LibertyNode node) {
        for (int i = 0; i < 3; i++) {
            node.kill();
            node.launch();
            Pause.ofMs(random.nextInt(12_000));
        }
    }

    private void restartInTurn() {
        for (LibertyNode node : cluster.nodes()) {
            node.stop();
            node.launch().awaitReady();
        }
    }

    /** Flips a bit in a closed segment. */
    private void flipABit(LibertyNode node) {
        List<Path> segments = node.segments();
        Path segment = segments.get(random.nextInt(Math.max(1, segments.size() - 1)));
        int before = node.repairs();
        BitFlip.in(segment, random.nextInt((int) segment.toFile().length()));
        await("the damage is found and repaired")
                .atMost(REPAIR_LIMIT)
                .until(() -> node.repairs() > before && node.client().isReady());
    }

    /** Repeats each change until it succeeds: the previous change may not be committed yet, or the primary may change. */
    private void leaveAndReturn(LibertyNode node) {
        String url = namedUrl(links.get(node));
        changeMembers(client -> client.delete("/api/v1/cluster/nodes?url=" + url), "removed");
        changeMembers(client -> client.post("/api/v1/cluster/nodes", "{\"url\":\"" + url + "\"}"), "member");
    }

    private void changeMembers(Function<LogClient, LogClient.Answer> change, String state) {
        await("a node is " + state).atMost(REPAIR_LIMIT).until(() -> {
            try {
                LogClient.Answer answer = change.apply(cluster.awaitLeader().client());
                return answer.status() == 200
                        && answer.json().getString("state").equals(state);
            } catch (UncheckedIOException e) {
                return false; // the primary may have changed
            }
        });
    }

    private void trim() {
        LogClient primary = cluster.awaitLeader().client();
        int committed = primary.cluster().getInt("committed");
        trimmed.addAll(messages(primary).subList(trimmed.size(), Math.max(trimmed.size(), committed / 2)));
        primary.post("/api/v1/trim", "{\"force\":true,\"before\":" + committed / 2 + "}");
    }

    /** The log of a node from offset 0 on, including the trimmed and the erased messages. */
    private List<String> messages(LogClient node) {
        while (true) {
            int start = node.cluster().getInt("start");
            List<String> messages = node.messages();
            if (node.cluster().getInt("start") == start) {
                return erasures.asAppended(Stream.concat(trimmed.subList(0, start).stream(), messages.stream())
                        .toList());
            }
        }
    }

    private void heal(Set<Fault> faults) {
        links.values().forEach(FaultyLink::heal);
        clientLinks.forEach(FaultyLink::heal);
        tracers.values().forEach(Command::stop);
        tracers.clear();
        places.forEach(FaultyPlace::heal);
        names.heal();
        cluster.restart();
        // Clocks heal last, so that a restarted node starts with the wrong time.
        places.forEach(place -> place.clock.ifPresent(NodeClock::heal));
        long startedAt = System.nanoTime();
        long wanted = load.acknowledgedByMajority() + APPENDS_THAT_SHOW_PROGRESS;
        await("appends are acknowledged after " + faults)
                .atMost(PROGRESS_LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> load.acknowledgedByMajority() >= wanted);
        Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
        slowestProgress = took.compareTo(slowestProgress) > 0 ? took : slowestProgress;
    }

    /** Records the logs of all nodes that are ready. */
    private void observe() {
        for (LibertyNode node : cluster.nodes()) {
            LogClient client = new LogClient(node.url(), Duration.ofSeconds(10));
            if (node.isRunning() && client.isReady()) {
                observe(node, client);
            }
        }
    }

    /** Records the log of a node. A restarted process may know a lower committed offset. */
    private void observe(LibertyNode node, LogClient client) {
        long before = node.pid();
        int committed = client.cluster().getInt("committed");
        List<String> messages;
        try {
            messages = messages(client);
        } catch (UncheckedIOException e) {
            return; // a read breaks off while a former primary truncates its log
        }
        if (node.pid() != before || !Long.valueOf(before).equals(observed.put(node, before))) {
            load.history().restarted(node.name());
        }
        load.history().shows(node.name(), messages);
        load.history().commits(node.name(), messages.subList(0, Math.min(committed, messages.size())));
    }
}
