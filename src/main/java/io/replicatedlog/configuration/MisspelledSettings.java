package io.replicatedlog.configuration;

import io.replicatedlog.settings.ConfigurationException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;

/** Finds names that look like settings of a node, but are none. MicroProfile Config would ignore them, and with them a protection. */
final class MisspelledSettings {

    private static final String PREFIX = "REPLICATEDLOG_";

    /** The settings that the server, its launcher or the check of tokens reads. */
    private static final Set<String> OF_THE_SERVER = Set.of(
            "HTTP_HOST",
            "HTTPS_PORT",
            "CORS_ALLOWED_ORIGINS",
            "VARIABLE_SOURCE_DIRS",
            "TLS_CERTIFICATE_FILE",
            "TLS_KEY_FILE",
            "TLS_AUTHORITIES_FILE",
            "TLS_KEY_STORE",
            "TLS_TRUST_STORE",
            "TLS_KEY_STORE_PASSWORD",
            "MP_JWT_VERIFY_PUBLICKEY",
            "MP_JWT_VERIFY_PUBLICKEY_LOCATION",
            "MP_JWT_VERIFY_PUBLICKEY_ALGORITHM",
            "MP_JWT_VERIFY_ISSUER",
            "MP_JWT_VERIFY_AUDIENCES",
            "MP_JWT_VERIFY_CLOCK_SKEW",
            "MP_JWT_VERIFY_TOKEN_AGE",
            "MP_JWT_TOKEN_HEADER",
            "MP_JWT_TOKEN_COOKIE",
            "MP_JWT_DECRYPT_KEY_LOCATION");

    /** The variables of the commands and of the libraries. */
    private static final String OF_CLIENTS =
            PREFIX + "((CLIENT|CONSUMER|INBOX|OUTBOX)_(?!AUTH).*|URL|TOKEN(_FILE)?|CACERT|DEV_HOST|JAR|TEST_URL)";

    /** Kubernetes adds these for each service. */
    private static final String OF_SERVICES = ".*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP|SCTP).*)";

    /** The number of wrong characters up to which a name is always a misspelling. */
    private static final int MAX_TYPOS = 2;

    /** Other programs have variables that resemble a shorter name without the prefix. */
    private static final int MIN_LONG = 12;

    /** The length of a common beginning that makes two words the same, as in "expire" and "expiration". */
    private static final int STEM = 5;

    private MisspelledSettings() {}

    /**
     * @param given the names of all properties and environment variables
     * @param known the names of the settings that the node has read
     * @return a warning for each name that has the prefix of the settings, but resembles none
     * @throws ConfigurationException if a name is close to that of a setting
     */
    static List<String> check(Iterable<String> given, Set<String> known) {
        Map<String, String> settings =
                byVariable(Stream.concat(known.stream(), OF_THE_SERVER.stream()).toList());
        Map<String, String> names = byVariable(given);
        List<String> warnings = new ArrayList<>();
        names.forEach((variable, name) -> {
            if (settings.containsKey(variable) || isOfOthers(variable, names.keySet())) {
                return;
            }
            Optional<String> meant = settings.keySet().stream()
                    .filter(setting -> isClose(variable, setting))
                    .min(Comparator.comparingInt(setting -> typos(bare(variable), bare(setting))));
            if (meant.isPresent()) {
                throw ConfigurationException.misspelled(
                        name, name.equals(variable) ? meant.get() : settings.get(meant.get()));
            }
            if (variable.startsWith(PREFIX)) {
                warnings.add("Unknown setting " + name + " has no effect");
            }
        });
        return warnings;
    }

    /** Each name by its form as an environment variable. MicroProfile Config lists a variable in two forms; capitals are first. */
    private static Map<String, String> byVariable(Iterable<String> names) {
        Map<String, String> variables = new TreeMap<>();
        for (String name : names) {
            variables.merge(
                    name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_"),
                    name,
                    BinaryOperator.minBy(Comparator.naturalOrder()));
        }
        return variables;
    }

    private static boolean isOfOthers(String variable, Set<String> all) {
        return variable.matches(OF_CLIENTS)
                || variable.matches(OF_SERVICES)
                || variable.endsWith("_PORT") && all.contains(variable.replaceFirst("_PORT$", "_SERVICE_HOST"));
    }

    private static boolean isClose(String variable, String setting) {
        if (setting.length() >= MIN_LONG
                && Math.abs(variable.length() - setting.length()) <= MAX_TYPOS
                && !variable.startsWith(PREFIX)
                && typos(variable, setting) <= MAX_TYPOS) {
            return true;
        }
        String given = bare(variable);
        String real = bare(setting);
        if (given.equals(variable)) {
            return false;
        }
        return given.equals(real)
                || setting.startsWith(PREFIX)
                        && (given.startsWith(real.substring(0, Math.min(STEM, real.length())))
                                || typos(given, real) <= Math.max(MAX_TYPOS, real.length() / 3));
    }

    /** Without the prefix, also if that is written as the command's name. */
    private static String bare(String variable) {
        return variable.replaceFirst("^REPLICATED_?LOG_", "");
    }

    /** The Levenshtein distance: the number of characters to insert, delete or replace. */
    private static int typos(String one, String other) {
        int[] row = new int[other.length() + 1];
        for (int j = 0; j < row.length; j++) {
            row[j] = j;
        }
        for (int i = 1; i <= one.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j < row.length; j++) {
                int replaced = diagonal + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
            }
        }
        return row[other.length()];
    }
}
