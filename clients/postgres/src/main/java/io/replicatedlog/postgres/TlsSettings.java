package io.replicatedlog.postgres;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/** Gives the driver's settings of TLS the meaning that they have for {@code psql}. */
final class TlsSettings {
    private static final String MODE = "sslmode";
    private static final String AUTHORITIES = "sslrootcert";
    private static final String FACTORY = "sslfactory";
    private static final String REQUIRE = "require";
    private static final String FULL = "verify-full";

    /** From the weakest to the strictest. */
    private static final List<String> MODES = List.of("disable", "allow", "prefer", REQUIRE, "verify-ca", FULL);

    private TlsSettings() {}

    /**
     * @param defaults the folder {@code ~/.postgresql}
     * @throws IllegalArgumentException if the mode is unknown, or would ignore the system's authorities
     */
    static void complete(Properties settings, Path defaults) {
        boolean hasOwnFactory = settings.containsKey(FACTORY);
        boolean trustsSystem = settings.remove(AUTHORITIES, "system");
        boolean isStrict = trustsSystem || Boolean.parseBoolean(settings.getProperty("ssl"));
        String mode = settings.getProperty(MODE, isStrict ? FULL : "prefer").toLowerCase(Locale.ROOT);
        if (!MODES.contains(mode)) {
            throw new IllegalArgumentException("Invalid sslmode: expected one of " + String.join(", ", MODES));
        }
        if (trustsSystem && MODES.indexOf(mode) < MODES.indexOf(REQUIRE)) {
            throw new IllegalArgumentException(
                    "sslmode=" + mode + " allows a connection without TLS; with sslrootcert=system, use verify-full");
        }

        if (trustsSystem) {
            // Anyone can get a certificate from a public CA, so only the host name identifies the server.
            settings.put(MODE, FULL);
            settings.put(FACTORY, DefaultJavaSSLFactory.class.getName());
        } else {
            boolean hasAuthorities = settings.containsKey(AUTHORITIES) || Files.exists(defaults.resolve("root.crt"));
            settings.put(MODE, hasAuthorities && REQUIRE.equals(mode) ? "verify-ca" : mode);
            settings.putIfAbsent(AUTHORITIES, defaults.resolve("root.crt").toString());
        }
        if (!hasOwnFactory) {
            choosePemKey(settings, defaults);
        }
    }

    private static void choosePemKey(Properties settings, Path defaults) {
        String key = settings.getProperty(
                "sslkey", defaults.resolve("postgresql.key").toString());
        String certificate = settings.getProperty(
                "sslcert", defaults.resolve("postgresql.crt").toString());
        if (PemSocketFactory.reads(Path.of(key)) && Files.exists(Path.of(certificate))) {
            settings.putAll(Map.of("sslkey", key, "sslcert", certificate, FACTORY, PemSocketFactory.class.getName()));
        }
    }
}
