package io.replicatedlog.rules;

import io.replicatedlog.identity.Member;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.StorageConfig;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Compares the rules of this node with those of the others. The liveness check has a {@link Fingerprint} of each kind of rule, so the
 * heartbeats bring them to the primary. Thread-safe.
 */
@ApplicationScoped
public class NodeRules {

    private static final String PROTECT = "protect";

    /** A node of a release before 0.5.0 protects nothing. Its other rules are unknown. */
    private static final Map<String, String> OF_OLDER_RELEASE = Map.of(PROTECT, Fingerprint.of(List.of()));

    private final Map<Member, Map<String, String>> others = new ConcurrentHashMap<>();

    private volatile Supplier<String> revoked = () -> Fingerprint.of(List.of());

    @Inject
    private NodeConfig config;

    /** @param fingerprint of the present list of revoked tokens */
    public void followRevoked(Supplier<String> fingerprint) {
        revoked = fingerprint;
    }

    /** The fingerprints of this node, by the kind of rule. */
    public Map<String, String> own() {
        StorageConfig storage = config.storage();
        Map<String, String> own = new LinkedHashMap<>();
        own.put(PROTECT, Fingerprint.of(storage.erase().rules().protect()));
        own.put("expire", Fingerprint.of(List.of(storage.erase().rules().expiryText())));
        own.put(
                "retention",
                Fingerprint.of(List.of(storage.retentionBytes().orElse(0) + " "
                        + storage.retentionMs().orElse(0))));
        own.put("revoked", revoked.get());
        return own;
    }

    /** @param reported the data of a member's liveness check */
    public void heard(Member member, Map<String, String> reported) {
        others.put(member, reported.containsKey(PROTECT) ? Map.copyOf(reported) : OF_OLDER_RELEASE);
    }

    /** The kinds of rules in which a member has differed from this node at its last heartbeat. */
    public List<String> differences(Member member) {
        Map<String, String> theirs = others.getOrDefault(member, Map.of());
        return own().entrySet().stream()
                .filter(rule ->
                        !theirs.getOrDefault(rule.getKey(), rule.getValue()).equals(rule.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
