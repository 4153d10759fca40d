package io.replicatedlog.rules;

import io.replicatedlog.identity.Member;
import io.replicatedlog.policy.MemberRules;
import io.replicatedlog.policy.Policy;
import io.replicatedlog.policy.StreamRules;
import io.replicatedlog.rulebook.Rule;
import io.replicatedlog.rulebook.Rule.Kind;
import io.replicatedlog.rulebook.RuleBook;
import io.replicatedlog.settings.NodeConfig;
import io.replicatedlog.settings.RuleSettings;
import io.replicatedlog.time.Clock;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * Compares the settings of this node with those of the others, and connects the revoked tokens with the log. The liveness check has a {@link Fingerprint} of each kind of rule, so the
 * heartbeats bring them to the primary. Thread-safe.
 */
@ApplicationScoped
public class NodeRules {

    private static final String KEYS = "keys";
    private static final String REVOKED = "revoked";

    /** Release 0.11.0 lacks this field. */
    private static final String OBEYS = "rules";

    private static final String NONE = Fingerprint.of(List.of());

    private final Map<Member, Map<String, String>> others = new ConcurrentHashMap<>();

    /** The first of the heartbeats in a row at which a member had other keys. */
    private final Map<Member, Long> otherKeysSinceMs = new ConcurrentHashMap<>();

    private final NodeConfig config;
    private final Map<String, String> ofSettings;
    private final Clock clock;

    private volatile Supplier<String> revoked = () -> NONE;

    private volatile Supplier<List<Rule>> revokedRules = List::of;

    /** Revokes every token until the log is open. */
    private volatile BiPredicate<String, String> revokedByLog = (name, id) -> true;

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
        this.ofSettings =
                config == null ? Map.of() : fingerprints(config.storage().rules());
    }

    /** The texts are those of release 0.11.0, whose nodes take part in a rolling upgrade. */
    private static Map<String, String> fingerprints(RuleSettings settings) {
        StreamRules streams = new Policy(RuleBook.EMPTY, settings.rules()).streams();
        ToLongFunction<Kind> amount =
                kind -> settings.of(kind).stream().mapToLong(Rule::amount).sum();
        Map<String, String> own = new LinkedHashMap<>();
        own.put("protect", Fingerprint.of(streams.protect()));
        own.put("expire", Fingerprint.of(List.of(streams.expiryText())));
        own.put(
                "retention",
                Fingerprint.of(
                        List.of(amount.applyAsLong(Kind.RETENTION_BYTES) + " " + amount.applyAsLong(Kind.RETENTION))));
        own.put(
                "keep",
                Fingerprint.of(settings.of(Kind.KEEP).stream()
                        .map(keep -> Long.toString(keep.amount()))
                        .toList()));
        return own;
    }

    /**
     * @param fingerprint of the present file of revoked tokens
     * @param rules its lines, for the log to record
     */
    public void followRevoked(Supplier<String> fingerprint, Supplier<List<Rule>> rules) {
        revoked = fingerprint;
        revokedRules = rules;
    }

    public List<Rule> revokedByFile() {
        return revokedRules.get();
    }

    /** @param revokes tests the name and the id of a token */
    public void followLog(BiPredicate<String, String> revokes) {
        revokedByLog = revokes;
    }

    public boolean isRevokedByLog(String name, String id) {
        return revokedByLog.test(name, id);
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
        Map<String, String> own = new LinkedHashMap<>(ofSettings);
        own.put("create-log", config.forbidsEmptyLog() ? Fingerprint.of(List.of("false")) : NONE);
        own.put(REVOKED, revoked.get());
        keys.get().ifPresent(fingerprint -> own.put(KEYS, fingerprint));
        return own;
    }

    /** The data of this node's liveness check. */
    public Map<String, String> reported() {
        Map<String, String> data = own();
        data.put(OBEYS, "log");
        return data;
    }

    /** Empty before the member's first heartbeat. */
    public Optional<MemberRules.Report> reportOf(Member member) {
        return Optional.ofNullable(others.get(member))
                .map(theirs -> new MemberRules.Report(
                        theirs.containsKey(OBEYS),
                        ofSettings.entrySet().stream().anyMatch(own -> differs(theirs, own.getKey(), own.getValue())),
                        differs(theirs, REVOKED, revoked.get())));
    }

    /**
     * @param reported the data of a member's liveness check
     * @return whether they are new
     */
    public boolean heard(Member member, Map<String, String> reported) {
        boolean isNew = !reported.equals(others.put(member, Map.copyOf(reported)));
        if (keys.get().filter(own -> differs(reported, KEYS, own)).isPresent()) {
            otherKeysSinceMs.putIfAbsent(member, clock.nowMs());
        } else {
            otherKeysSinceMs.remove(member);
        }
        return isNew;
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
