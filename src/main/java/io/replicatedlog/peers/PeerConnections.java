package io.replicatedlog.peers;

import io.replicatedlog.identity.Member;
import io.replicatedlog.protocol.Peer;
import io.replicatedlog.settings.NodeConfig;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The connections to other nodes: one for each, opened by its first call. Thread-safe. */
public final class PeerConnections implements AutoCloseable {

    private final NodeConfig config;

    private final Map<Member, PeerConnection> peers = new ConcurrentHashMap<>();

    public PeerConnections(NodeConfig config) {
        this.config = config;
    }

    /** The connection to a member. */
    public Peer peer(Member member) {
        return peers.computeIfAbsent(
                member, any -> new PeerConnection(member.url(), config.requestTimeoutMs(), config.access()));
    }

    @Override
    public void close() {
        peers.values().forEach(PeerConnection::close);
    }
}
