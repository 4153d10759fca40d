package io.replicatedlog.channel;

import io.replicatedlog.identity.Member;
import io.replicatedlog.peers.RestClients;
import io.replicatedlog.protocol.Acknowledgement;
import io.replicatedlog.protocol.Batch;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.threads.NodeThreads;
import io.replicatedlog.time.Clock;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The channels of this node: one to each secondary while it leads, and one from the primary while it follows. Thread-safe. */
@ApplicationScoped
public class Channels {

    /** A primary ends an idle channel within 30 s, so this time-out is for a primary that has vanished. */
    private static final int SILENCE_MS = 45_000;

    @Inject
    private NodeConfig config;

    @Inject
    private NodeThreads threads;

    private final Map<Member, ChannelPeer> peers = new ConcurrentHashMap<>();

    private ChannelReceiver receiver;

    /** The answer to a call of a channel. */
    @FunctionalInterface
    public interface Answer {

        /** Sends the headers. Closing the result ends the call. */
        OutputStream begin() throws IOException;
    }

    /** The log of a secondary. An exception ends the channel. */
    @FunctionalInterface
    public interface Store {

        /** Writes a batch, and returns the step that makes it durable. An empty result ends the channel. */
        Optional<Supplier<Acknowledgement>> write(Batch batch);
    }

    @PostConstruct
    void start() {
        receiver = new ChannelReceiver(threads.peers());
    }

    @PreDestroy
    void stop() {
        receiver.close();
        peers.values().forEach(peer -> peer.endChannel("this node stops"));
    }

    /** Adds a channel to the single calls to a member, unless channels are off. */
    public Peer around(Member member, Peer single) {
        if (!config.usesChannels()) {
            return single;
        }
        return peers.computeIfAbsent(
                member,
                any -> new ChannelPeer(
                        member, single, clients(member.url(), config.requestTimeoutMs()), threads, Clock.SYSTEM));
    }

    /** Returns whether small batches to a member travel in a channel. */
    public boolean isInUse(Member member) {
        ChannelPeer peer = peers.get(member);
        return peer != null && peer.usesChannel();
    }

    /** At a secondary: accepts the channel that the primary opens. */
    public void receive(UUID id, URI primary, Answer answer, Store store) throws IOException {
        receiver.open(id, clients(primary, SILENCE_MS), answer.begin(), store);
    }

    /**
     * At the primary: accepts the call back of a secondary.
     *
     * @return false if this node is not opening a channel with that id; the answer has not begun then
     */
    public boolean calledBack(UUID id, Answer answer) throws IOException {
        for (ChannelPeer peer : peers.values()) {
            if (peer.calledBack(id, answer)) {
                return true;
            }
        }
        return false;
    }

    private Supplier<ChannelClient> clients(URI node, int readTimeoutMs) {
        return () ->
                RestClients.open(ChannelClient.class, node, config.requestTimeoutMs(), readTimeoutMs, config.access());
    }
}
