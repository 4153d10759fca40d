package io.replicatedlog.configuration;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/** Finds names that look like settings of a node, but are none. MicroProfile Config ignores them. */
final class MisspelledSettings {

    private static final String PREFIX = "REPLICATEDLOG_";

    /** Settings of the Java client and the command line, and variables that Kubernetes adds for a service with this name. */
    private static final String OTHERS =
            "REPLICATEDLOG_(CLIENT_.*|URL|TOKEN(_FILE)?|CACERT|DEV_HOST|SERVICE_(HOST|PORT.*)|PORT(_.*)?)";

    /** The number of wrong characters up to which two long names are taken for the same. */
    private static final int MAX_TYPOS = 2;

    /** A name that differs in more characters has another meaning. */
    private static final int MAX_TYPOS_OF_A_SUGGESTION = 5;

    private static final int MIN_LONG = 12;

    private MisspelledSettings() {}

    /**
     * @param given the names of all properties and environment variables
     * @param known the names of all settings
     * @return a warning for each misspelled name
     */
    static List<String> warnings(Iterable<String> given, Set<String> known) {
        Map<String, String> settings = known.stream()
                .collect(Collectors.toMap(MisspelledSettings::variable, name -> name, (one, same) -> one));
        Map<String, String> unknown = new TreeMap<>();
        for (String name : given) {
            // Each environment variable is listed in two forms; capitals are first.
            unknown.merge(variable(name), name, BinaryOperator.minBy(Comparator.naturalOrder()));
        }
        unknown.keySet().removeIf(name -> settings.containsKey(name) || !isMeantForUs(name, settings.keySet()));
        return unknown.entrySet().stream()
                .map(name -> warning(name.getKey(), name.getValue(), settings))
                .toList();
    }

    private static boolean isMeantForUs(String name, Set<String> settings) {
        return !name.matches(OTHERS)
                && (name.startsWith(PREFIX) || settings.stream().anyMatch(setting -> isTypo(name, setting)));
    }

    /** The form of a name as an environment variable. */
    private static String variable(String name) {
        return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    private static boolean isTypo(String name, String setting) {
        return setting.length() >= MIN_LONG
                && Math.abs(name.length() - setting.length()) <= MAX_TYPOS
                && typos(name, setting) <= MAX_TYPOS;
    }

    private static String warning(String variable, String name, Map<String, String> settings) {
        String nearest = settings.keySet().stream()
                .min(Comparator.comparingInt(setting -> typos(variable, setting)))
                .orElseThrow();
        String suggested = name.equals(variable) ? nearest : settings.get(nearest);
        return "Unknown setting " + name + " has no effect"
                + (typos(variable, nearest) <= MAX_TYPOS_OF_A_SUGGESTION ? "; did you mean " + suggested + "?" : "");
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
