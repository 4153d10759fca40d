package io.replicatedlog.dns;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;

import io.replicatedlog.time.Clock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.logging.Logger;

/**
 * The last good addresses of one host name. Lookups run in the background, one at a time, and only a successful one replaces the
 * addresses. The log gets one line when lookups begin to fail or hang, and one when they work again.
 *
 * <p>Thread-safe: guarded by its own monitor, which is not held during a lookup.
 */
final class HostAddresses {

    /** A lookup that takes this long hangs. */
    static final long HANG_MS = 2_000;

    /** The longest wait of a call for the first lookup. Less than a call's default timeout, so that its error names the cause. */
    static final long FIRST_WAIT_MS = 1_000;

    /** The number of good lookups in a row that end an outage. With one, a name server that drops some queries would fill the log. */
    static final int LOOKUPS_TO_RECOVER = 3;

    private static final Logger LOG = Logger.getLogger(HostAddresses.class.getName());

    private final String host;
    private final Resolver resolver;
    private final Executor executor;
    private final Clock clock;
    private final long firstWaitEndMs;

    /** In the order in which to try them. Empty only until a lookup has succeeded. */
    private List<InetAddress> addresses = List.of();

    private boolean isLookingUp;
    private long lookupStartMs;

    /** The good lookups that are still needed to end the outage; 0 without one. */
    private int missingLookups;

    /** @param executor runs lookups, which may block */
    HostAddresses(String host, Resolver resolver, Executor executor, Clock clock) {
        this.host = host;
        this.resolver = resolver;
        this.executor = executor;
        this.clock = clock;
        this.firstWaitEndMs = clock.nowMs() + FIRST_WAIT_MS;
    }

    /** Starts a lookup, unless the last one is still running. Does not block. */
    void refresh() {
        if (startLookup()) {
            executor.execute(this::lookUp);
        }
    }

    private synchronized boolean startLookup() {
        if (isLookingUp) {
            if (isOverdue()) {
                noteHang();
            }
            return false;
        }
        isLookingUp = true;
        lookupStartMs = clock.nowMs();
        return true;
    }

    private void lookUp() {
        try {
            found(resolver.lookUp(host));
        } catch (UnknownHostException e) {
            noteOutage("fails (" + e.getMessage() + ")");
        } finally {
            endLookup();
        }
    }

    private synchronized void found(List<InetAddress> found) {
        // Name servers shuffle their records. That must not bring back an address that was skipped.
        if (!Set.copyOf(found).equals(Set.copyOf(addresses))) {
            if (!addresses.isEmpty()) {
                LOG.info("The address of " + host + " is now " + text(found) + ", was " + text(addresses));
            }
            use(found);
        }
        if (isOverdue()) {
            noteHang();
        } else if (missingLookups > 0) {
            missingLookups--;
            if (missingLookups == 0) {
                LOG.info("DNS lookup of " + host + " works again: " + text(addresses));
            }
        }
    }

    private synchronized void endLookup() {
        isLookingUp = false;
        notifyAll();
    }

    private boolean isOverdue() {
        return clock.nowMs() - lookupStartMs >= HANG_MS;
    }

    private void noteHang() {
        noteOutage("hangs for more than " + HANG_MS + " ms");
    }

    private synchronized void noteOutage(String symptom) {
        if (missingLookups == 0) {
            String effect = addresses.isEmpty()
                    ? "has no address for it, and cannot call that member"
                    : "keeps using " + text(addresses);
            LOG.warning("DNS lookup of " + host + " " + symptom + "; this node " + effect
                    + ". Check the name servers, and that the name exists");
        }
        missingLookups = LOOKUPS_TO_RECOVER;
    }

    /**
     * The addresses for a new connection. Waits only for the first lookup.
     *
     * @throws UnknownHostException if no lookup has succeeded yet
     */
    synchronized List<InetAddress> get() throws UnknownHostException {
        try {
            while (addresses.isEmpty() && isLookingUp && clock.nowMs() < firstWaitEndMs) {
                MILLISECONDS.timedWait(this, firstWaitEndMs - clock.nowMs());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (addresses.isEmpty()) {
            throw new UnknownHostException(host + ": no DNS lookup has succeeded yet");
        }
        return addresses;
    }

    /** As {@link #get}, but empty instead of waiting or failing. */
    synchronized List<InetAddress> known() {
        return addresses;
    }

    /** Moves an address that accepts no connection from the first place to the last. Does nothing if it is not the first. */
    synchronized void skip(InetAddress unreachable) {
        if (addresses.size() > 1 && addresses.get(0).equals(unreachable)) {
            List<InetAddress> rotated = new ArrayList<>(addresses);
            Collections.rotate(rotated, -1);
            use(rotated);
        }
    }

    private void use(List<InetAddress> next) {
        addresses = List.copyOf(next);
        resolver.evict(host);
    }

    private static String text(List<InetAddress> addresses) {
        return addresses.stream().map(InetAddress::getHostAddress).collect(joining(", "));
    }
}
