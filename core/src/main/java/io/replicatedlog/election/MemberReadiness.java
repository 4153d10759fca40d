package io.replicatedlog.election;

import io.replicatedlog.identity.Identity;
import io.replicatedlog.identity.IdentityStore;
import io.replicatedlog.identity.Members;
import io.replicatedlog.runtime.Liveness;
import io.replicatedlog.secondary.Replica;
import io.replicatedlog.storage.Divergence;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Decides whether a load balancer may send clients to this node, and whether another node may be stopped: the node is a
 * member, and has caught up and built its index of streams once since its start. Reads local state only. Thread-safe.
 */
public final class MemberReadiness {

    /**
     * The time without any primary after which a member serves the entries that it has. Longer than the 30 s for which
     * DNS may hide a restarted node from the primary.
     */
    static final long WITHOUT_PRIMARY_MS = 40_000;

    private final Leadership leadership;
    private final Replica replica;
    private final IdentityStore identity;
    private final Supplier<Optional<String>> storageFailure;
    private final Liveness liveness;
    private final Divergence divergence;
    private final BooleanSupplier isIndexBuilding;

    /** Set once this process has been an established primary. */
    private volatile boolean hasLed;

    /** Set once this process has been ready. A burst of appends puts the indexes of all nodes behind at once, and must not make them all unready. */
    private volatile boolean hasBeenReady;

    public MemberReadiness(
            Leadership leadership,
            Replica replica,
            IdentityStore identity,
            Supplier<Optional<String>> storageFailure,
            Liveness liveness,
            Divergence divergence,
            BooleanSupplier isIndexBuilding) {
        this.isIndexBuilding = isIndexBuilding;
        this.liveness = liveness;
        this.divergence = divergence;
        this.leadership = leadership;
        this.replica = replica;
        this.identity = identity;
        this.storageFailure = storageFailure;
    }

    /** This node is an established primary, so it has every committed entry. */
    public void leads() {
        hasLed = true;
    }

    /** The reason why this node is not ready; empty if it is. */
    public Optional<String> obstacle() {
        if (storageFailure.get().isPresent()) {
            return Optional.of("The storage of this node has failed");
        }
        if (liveness.failure(Liveness.Cause.DISK).isPresent()) {
            return Optional.of("The disk of this node is not responding");
        }
        if (divergence.cause().isPresent()) {
            return divergence.cause();
        }
        Optional<String> behind = leadership.membership().isStandby() ? obstacleOfStandby() : obstacleOfMember();
        if (behind.isPresent()) {
            return behind;
        }
        if (!hasBeenReady && isIndexBuilding.getAsBoolean()) {
            return Optional.of("This node is building its index of streams");
        }
        hasBeenReady = true;
        return Optional.empty();
    }

    private Optional<String> obstacleOfStandby() {
        Identity own = identity.load();
        if (own.members().filter(Members::isFenced).isPresent()) {
            return Optional.of("This site is fenced");
        }
        return own.isComplete() ? Optional.empty() : Optional.of(FirstCopy.NOT_READY);
    }

    private Optional<String> obstacleOfMember() {
        if (!leadership.membership().isMember()) {
            return Optional.of("This node is not a member of a log");
        }
        if (!identity.load().isComplete()) {
            return Optional.of("This node lacks entries, and is being refilled");
        }
        if (FirstCopy.isUnfinishedAt(identity.load())) {
            return Optional.of(FirstCopy.NOT_READY);
        }
        boolean isReady = hasLed || replica.hasCaughtUp() || leadership.withoutSignOfPrimaryMs() >= WITHOUT_PRIMARY_MS;
        return isReady ? Optional.empty() : Optional.of("This node has not caught up with a primary since its start");
    }
}
