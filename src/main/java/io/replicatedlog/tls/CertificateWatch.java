package io.replicatedlog.tls;

import io.replicatedlog.settings.ConfigurationException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.logging.Logger;

/** Follows the end of this node's certificate through renewals, and warns before it. One thread at a time checks. */
public final class CertificateWatch {

    /** The period of {@link #check}, in milliseconds. */
    public static final long PERIOD_MS = 10_000;

    /** The same as in {@code monitoring/alerts.yaml}. */
    private static final Duration NOTICE = Duration.ofDays(14);

    private static final Duration REPEAT = Duration.ofDays(1);
    private static final Logger LOG = Logger.getLogger(CertificateWatch.class.getName());

    private final Supplier<TlsStores.Ends> stored;
    private final Supplier<Instant> clock;
    private final Optional<String> host;

    private volatile TlsStores.Ends ends;
    private String lastWarning = "";
    private Instant warnedAt = Instant.MIN;

    /**
     * @param stored reads the end from the key store, or throws a {@link ConfigurationException}
     * @param url by which the other nodes call this one; empty if there are none
     */
    public CertificateWatch(Supplier<TlsStores.Ends> stored, Optional<URI> url, Supplier<Instant> clock) {
        this.host = url.filter(own -> "https".equals(own.getScheme())).map(URI::getHost);
        this.stored = stored;
        this.clock = clock;
    }

    /** Negative after the end; NaN until the key store has been read. */
    public double remainingSeconds() {
        return ends == null
                ? Double.NaN
                : Duration.between(clock.get(), ends.earliest()).toSeconds();
    }

    /** Returns whether other nodes that open a new connection refuse this node. */
    public boolean hasExpired() {
        return ends != null && clock.get().isAfter(ends.own());
    }

    /** Reads the key store again. */
    public void check() {
        Instant now = clock.get();
        try {
            ends = stored.get();
        } catch (ConfigurationException e) {
            warn(now, "Cannot read the key store; the next start will fail: " + e.getMessage());
            return;
        }
        Instant end = ends.earliest();
        if (now.isAfter(end)) {
            warn(now, "The TLS certificate expired at " + end + "; callers refuse this node. Renew the certificate");
        } else if (host.isPresent() && ends.hosts().stream().noneMatch(name -> covers(name, host.get()))) {
            warn(
                    now,
                    "The TLS certificate is for " + ends.hosts() + ", not for " + host.get()
                            + "; other nodes refuse this one. Renew the certificate with that name");
        } else if (now.plus(NOTICE).isAfter(end)) {
            warn(now, "The TLS certificate expires at " + end + "; renew it before then");
        }
    }

    /** An address of IPv6 has many spellings, so any such address counts. */
    private static boolean covers(String name, String host) {
        return name.equalsIgnoreCase(host)
                || name.equalsIgnoreCase(host.replaceFirst("^[^.]+", "*"))
                || host.startsWith("[") && name.contains(":");
    }

    private void warn(Instant now, String warning) {
        if (!warning.equals(lastWarning) || !now.isBefore(warnedAt.plus(REPEAT))) {
            LOG.warning(warning);
            lastWarning = warning;
            warnedAt = now;
        }
    }
}
