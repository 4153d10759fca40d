package io.replicatedlog.client.service;

import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A framework's settings below a prefix. Each failure names the whole setting. An empty value counts as none. Thread-safe. */
public final class ServiceSettings {
    private static final String ROOT = "replicatedlog.";

    private final String prefix;
    private final Function<String, Optional<String>> values;
    private final Iterable<String> names;

    /** The settings that were read, as {@link #plain} writes them. */
    private final Set<String> known;

    private ServiceSettings(
            String prefix, Function<String, Optional<String>> values, Iterable<String> names, Set<String> known) {
        this.prefix = prefix;
        this.values = values;
        this.names = names;
        this.known = known;
    }

    /**
     * Returns the settings below {@code replicatedlog.}.
     *
     * @param values takes a whole name
     * @param names all properties and variables
     */
    public static ServiceSettings of(Function<String, Optional<String>> values, Iterable<String> names) {
        return new ServiceSettings(ROOT, name -> values.apply(ROOT + name), names, ConcurrentHashMap.newKeySet());
    }

    /** @param values takes a name without the prefix */
    public static ServiceSettings below(String prefix, Function<String, Optional<String>> values) {
        return new ServiceSettings(prefix, values, List.of(), ConcurrentHashMap.newKeySet());
    }

    public ServiceSettings group(String group) {
        return new ServiceSettings(prefix + group + '.', name -> values.apply(group + '.' + name), names, known);
    }

    /** Returns the names of the groups that have a setting. */
    public List<String> groupsWith(String setting) {
        Pattern form = Pattern.compile(anySpelling(prefix) + "([^.]+)[._]" + setting);
        Map<String, String> groups = new TreeMap<>();
        for (String name : names) {
            Matcher parts = form.matcher(name);
            if (parts.matches() && name.startsWith(prefix)) {
                groups.put(plain(parts.group(1)), parts.group(1));
            } else if (parts.matches()) {
                groups.putIfAbsent(plain(parts.group(1)), parts.group(1).toLowerCase(Locale.ROOT));
            }
        }
        return List.copyOf(groups.values());
    }

    /** Returns the whole name of a setting. */
    public String nameOf(String setting) {
        return prefix + setting;
    }

    /** Counts a setting as read. */
    void accept(String setting) {
        known.add(plain(nameOf(setting)));
    }

    /** Drops the exceptions of the framework, which may quote a secret. */
    public Optional<String> text(String setting) {
        accept(setting);
        try {
            return values.apply(setting).map(String::strip).filter(value -> !value.isEmpty());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "Cannot read " + nameOf(setting) + ", perhaps for an expression ${...} without a value: "
                            + e.getClass().getName());
        }
    }

    public <T> Optional<T> optional(String setting, Function<String, T> parser) {
        return text(setting).map(value -> parse(setting, value, parser));
    }

    /** @throws NoSuchElementException if the setting has no value */
    public <T> T required(String setting, Function<String, T> parser) {
        return optional(setting, parser)
                .orElseThrow(() -> new NoSuchElementException(nameOf(setting) + " is required, but not set"));
    }

    public <T> T orElse(String setting, String standard, Function<String, T> parser) {
        return parse(setting, text(setting).orElse(standard), parser);
    }

    public boolean isOn(String setting, boolean standard) {
        return orElse(setting, Boolean.toString(standard), value -> switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("Expected true or false");
        });
    }

    private <T> T parse(String setting, String value, Function<String, T> parser) {
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException | UncheckedIOException e) {
            String why = e instanceof NumberFormatException ? "Expected a whole number" : e.getMessage();
            throw new IllegalArgumentException(nameOf(setting) + " cannot be \"" + value + "\". " + why, e);
        }
    }

    /** @throws IllegalArgumentException if a setting of this group was not read so far */
    public void refuseUnknown() {
        List<String> unknown = unknown();
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException(unknown.get(0));
        }
    }

    /** Logs each setting of this group that was not read so far. For groups whose settings the application may still read later. */
    public void warnOfUnknown() {
        unknown().forEach(Logger.getLogger(ServiceSettings.class.getName())::warning);
    }

    /** Logs each name whose group resembles one of these. Other names may belong to the command line, or to a node. */
    void warnOfMisspelledGroups(List<String> groups) {
        Pattern form = Pattern.compile(anySpelling(prefix) + "([a-z]+)[._].+");
        Set<String> reported = new HashSet<>();
        for (String name : names) {
            Matcher parts = form.matcher(name);
            String given = parts.matches() ? parts.group(1).toLowerCase(Locale.ROOT) : "";
            for (String group : groups) {
                if (isMisspelling(given, group) && reported.add(plain(name))) {
                    Logger.getLogger(ServiceSettings.class.getName())
                            .warning(name + " has no effect; did you mean a setting below " + nameOf(group) + "?");
                }
            }
        }
    }

    /** Recognises a plural, two swapped letters, and one wrong, missing or extra letter. */
    private static boolean isMisspelling(String given, String word) {
        int at = Arrays.mismatch(given.toCharArray(), word.toCharArray());
        if (at < 0) {
            return false;
        }
        String before = Pattern.quote(word.substring(0, at));
        String rest = word.substring(at);
        if (rest.isEmpty()) {
            return given.matches(before + "(.|es)");
        }
        String swapped = rest.length() < 2 ? rest : rest.substring(1, 2) + rest.charAt(0) + rest.substring(2);
        return given.matches(before + "(." + rest + "|.?" + rest.substring(1) + "|" + swapped + ")");
    }

    private List<String> unknown() {
        Pattern own = Pattern.compile(anySpelling(prefix));
        Map<String, String> messages = new LinkedHashMap<>();
        for (String name : names) {
            if (own.matcher(name).lookingAt() && !known.contains(plain(name))) {
                messages.putIfAbsent(
                        plain(name),
                        name + " has no effect: it is misspelled, or belongs to a missing listener, outbox or mirror."
                                + " docs/reference/service-settings.md lists the settings");
            }
        }
        return List.copyOf(messages.values());
    }

    /** Returns whether two whole names differ only in case, punctuation or a list index. */
    public static boolean areAlike(String one, String other) {
        return plain(one).equals(plain(other));
    }

    /** Splits a comma-separated value. */
    public static String[] list(String value) {
        return value.split("\\s*,\\s*");
    }

    private static String anySpelling(String prefix) {
        return "(?i)" + prefix.replace(ROOT, "replicated[-_]?log.").replace(".", "[._]");
    }

    /** The same for a property, its variable, and an element of its list. */
    private static String plain(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("\\[\\d+]$|[^a-z0-9]", "");
    }
}
