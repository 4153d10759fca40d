package io.replicatedlog.rules;

import io.replicatedlog.identity.Member;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.StorageConfig;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Compares the rules of this node with those of the others. The liveness check has a {@link Fingerprint} of each kind of rule, so the
 * heartbeats bring them to the primary. Thread-safe.
 */
@ApplicationScoped
public class NodeRules {

    private static final String KEYS = "keys";

    private static final String NONE = Fingerprint.of(List.of());

    private final Map<Member, Map<String, String>> others = new ConcurrentHashMap<>();

    /** The first of the heartbeats in a row at which a member had other keys. */
    private final Map<Member, Long> otherKeysSinceMs = new ConcurrentHashMap<>();

    private final NodeConfig config;
    private final Clock clock;

    private volatile Supplier<String> revoked = () -> NONE;

    /** A node without tokens is open to everybody, so it differs from every node with keys. */
    private volatile Supplier<Optional<String>> keys = () -> Optional.of("off");

    private volatile long keysLagMs;

    /** For the container's proxy. */
    NodeRules() {
        this(null);
    }

    @Inject
    NodeRules(NodeConfig config) {
        this(config, Clock.SYSTEM);
    }

    NodeRules(NodeConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
    }

    /** @param fingerprint of the present list of revoked tokens */
    public void followRevoked(Supplier<String> fingerprint) {
        revoked = fingerprint;
    }

    /**
     * @param fingerprint of the keys that sign valid tokens; empty until they are fetched
     * @param lagMs for how long nodes with the same settings may have different keys
     */
    public void followKeys(Supplier<Optional<String>> fingerprint, long lagMs) {
        keysLagMs = lagMs;
        keys = fingerprint;
    }

    /** The fingerprints of this node, by the kind of rule. */
    public Map<String, String> own() {
        StorageConfig storage = config.storage();
        Map<String, String> own = new LinkedHashMap<>();
        own.put("protect", Fingerprint.of(storage.erase().rules().protect()));
        own.put("expire", Fingerprint.of(List.of(storage.erase().rules().expiryText())));
        own.put(
                "retention",
                Fingerprint.of(List.of(storage.retentionBytes().orElse(0) + " "
                        + storage.retentionMs().orElse(0))));
        own.put(
                "keep",
                storage.keep()
                        .map(keep -> Fingerprint.of(List.of(Long.toString(keep.ms()))))
                        .orElse(NONE));
        own.put("create-log", config.forbidsEmptyLog() ? Fingerprint.of(List.of("false")) : NONE);
        own.put("revoked", revoked.get());
        keys.get().ifPresent(fingerprint -> own.put(KEYS, fingerprint));
        return own;
    }

    /** @param reported the data of a member's liveness check */
    public void heard(Member member, Map<String, String> reported) {
        others.put(member, Map.copyOf(reported));
        if (keys.get().filter(own -> differs(reported, KEYS, own)).isPresent()) {
            otherKeysSinceMs.putIfAbsent(member, clock.nowMs());
        } else {
            otherKeysSinceMs.remove(member);
        }
    }

    /** The kinds of rules in which a member has differed from this node at its last heartbeat. */
    public List<String> differences(Member member) {
        Map<String, String> theirs = others.getOrDefault(member, Map.of());
        Long sinceMs = otherKeysSinceMs.get(member);
        boolean hasKeptOtherKeys = sinceMs != null && clock.nowMs() - sinceMs >= keysLagMs;
        return own().entrySet().stream()
                .filter(rule -> differs(theirs, rule.getKey(), rule.getValue()))
                .map(Map.Entry::getKey)
                .filter(kind -> hasKeptOtherKeys || !KEYS.equals(kind))
                .toList();
    }

    private static boolean differs(Map<String, String> theirs, String kind, String own) {
        return !theirs.getOrDefault(kind, own).equals(own);
    }
}
