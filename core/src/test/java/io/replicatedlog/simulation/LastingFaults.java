package io.replicatedlog.simulation;

import static io.replicatedlog.simulation.PacedCluster.MBIT_PER_SECOND;
import static io.replicatedlog.simulation.PacedCluster.MEGABYTE;

import io.replicatedlog.streams.FaultyStore;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/** Faults of a {@link PacedCluster} that last until their node or their link is healed, which may be never. */
final class LastingFaults {

    private static final long FOR_GOOD_MS = 3_600_000;

    private final PacedCluster paced;
    private final Random random;
    private final List<String> history = new ArrayList<>();

    private final Set<Node> thin = new HashSet<>();

    private final Set<Node> impaired = new HashSet<>();

    private enum Type {
        KILLED,
        PAUSED,
        ADDRESS_REUSED,
        POOL_STUCK,
        DISK_HANGS,
        DISK_FULL,
        INDEX_DAMAGED,
        INDEX_UNREADABLE,
        SLOW_FSYNCS,
        FSYNCS_GROW_WITH_BYTES,
        THIN_LINK,
        DISTANT,
        CANNOT_CALL,
        CANNOT_BE_CALLED,
        REFUSES_CONNECTIONS,
        GETS_NO_RESPONSES,
        CUT_OFF,
        LARGE_PACKETS_LOST_OUTBOUND,
        LARGE_PACKETS_LOST_INBOUND,
        LARGE_PACKETS_LOST
    }

    LastingFaults(PacedCluster paced) {
        this.paced = paced;
        this.random = paced.random;
    }

    /** Hits the primary as often as all other nodes together. A fault of links hits all of the node's, or some. */
    void inject() {
        Node node = paced.cluster.primary().filter(any -> random.nextBoolean()).orElseGet(paced.cluster::randomNode);
        boolean hitsAll = random.nextBoolean();
        List<Node> peers = paced.others(node).stream()
                .filter(any -> hitsAll || random.nextBoolean())
                .toList();
        Type type = Type.values()[random.nextInt(Type.values().length)];
        note(node + " " + type + " " + peers);
        inject(type, node, peers);
    }

    private void inject(Type type, Node node, List<Node> peers) {
        Consumer<Consumer<Wire>> outbound =
                fault -> peers.forEach(peer -> fault.accept(paced.cluster.wire(node, peer)));
        Consumer<Consumer<Wire>> inbound = fault -> peers.forEach(peer -> fault.accept(paced.cluster.wire(peer, node)));
        switch (type) {
            case KILLED -> node.kill();
            case PAUSED -> node.machine.pause();
            case ADDRESS_REUSED -> {
                node.kill();
                peers.forEach(peer -> paced.cluster.misdirected.put(node, peer));
            }
            case POOL_STUCK -> node.machine.setPoolStuck(true);
            case DISK_HANGS -> node.disk.hang(node.isUp() ? FOR_GOOD_MS : 0);
            case DISK_FULL -> node.disk.fill();
            case INDEX_DAMAGED -> {
                FaultyStore index = anyIndex(node);
                index.setAlwaysDamaged(true);
                index.damage();
            }
            case INDEX_UNREADABLE -> anyIndex(node).setUnreadable(true);
            case SLOW_FSYNCS -> node.machine.slowDisk.setFsyncMs(random.nextInt(1 + random.nextInt(3_000)));
            case FSYNCS_GROW_WITH_BYTES -> node.machine.slowDisk.limit((1L + random.nextInt(50)) * MEGABYTE);
            case THIN_LINK -> {
                node.machine.uplink.limit((1L + random.nextInt(5)) * MBIT_PER_SECOND);
                thin.add(node);
            }
            case DISTANT -> peers.forEach(peer -> paced.separate(node, peer, 300));
            case CANNOT_CALL -> outbound.accept(wire -> wire.block(true));
            case CANNOT_BE_CALLED -> inbound.accept(wire -> wire.block(true));
            case REFUSES_CONNECTIONS -> inbound.accept(Wire::refuse);
            case GETS_NO_RESPONSES -> outbound.accept(Wire::loseAnswers);
            case CUT_OFF -> outbound.andThen(inbound).accept(wire -> wire.block(true));
            case LARGE_PACKETS_LOST_OUTBOUND -> peers.forEach(peer -> paced.loseLargePackets(node, peer));
            case LARGE_PACKETS_LOST_INBOUND -> peers.forEach(peer -> paced.loseLargePackets(peer, node));
            case LARGE_PACKETS_LOST -> {
                inject(Type.LARGE_PACKETS_LOST_OUTBOUND, node, peers);
                inject(Type.LARGE_PACKETS_LOST_INBOUND, node, peers);
            }
        }
    }

    private FaultyStore anyIndex(Node node) {
        impaired.add(node);
        return random.nextBoolean() ? node.keyIndex() : node.streamIndex();
    }

    boolean hasThinLink(Node node) {
        return thin.contains(node);
    }

    /** Heals these nodes and the links among them. A process that waits for a hung disk, or for a pause of its index, is restarted. */
    void heal(List<Node> nodes) {
        note("healed " + nodes);
        nodes.forEach(thin::remove);
        for (Node node : nodes) {
            if (node.isUp() && (node.disk.hangsMs() > 0 || impaired.contains(node))) {
                node.kill();
            }
            for (FaultyStore index : List.of(node.keyIndex(), node.streamIndex())) {
                index.setAlwaysDamaged(false);
                index.setUnreadable(false);
            }
            paced.cluster.misdirected.remove(node);
            node.disk.heal();
            node.machine.slowDisk.setFsyncMs(0);
            node.machine.slowDisk.limit(0);
            node.machine.uplink.limit(0);
            node.machine.setPoolStuck(false);
            paced.run.time.after(0, node.machine::resume); // only a task can wait for a disk
            paced.run.time.after(0, node::startIfDown);
            nodes.forEach(other -> paced.cluster.wire(node, other).mend());
        }
    }

    private void note(String event) {
        history.add("\n" + paced.run.time.nowMs() + " ms: " + event);
    }

    @Override
    public String toString() {
        return history.toString();
    }
}
