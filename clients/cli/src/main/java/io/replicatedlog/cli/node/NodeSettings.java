package io.replicatedlog.cli.node;

import io.replicatedlog.backup.Backups;
import io.replicatedlog.backup.FileNames;
import io.replicatedlog.syntax.TextEncoding;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file of settings in a node's directory: one environment variable on each line. No message has a value, which may be secret. */
public final class NodeSettings {

    public static final String FILE = "node.env";

    /** As the node itself reports a wrong setting. */
    static final int WRONG_CONFIGURATION = 78;

    private static final Pattern LINE = Pattern.compile("(?:export +)?([A-Z_][A-Z0-9_]*) *= *([\"']?)([^\\x00]*)\\2");
    private static final Pattern PATH_NAME = Pattern.compile(".*_(FILE|DIR|DIRECTORY|LOCATION|STORE|ROOT)");

    /** A URL, or a path that begins with a variable of the server. */
    private static final Pattern NO_PATH = Pattern.compile("|\\$.*|file:.*|.*://.*");

    private NodeSettings() {}

    /** For the image's {@code run-node}: prints the node's environment, with a zero after each variable. */
    public static void main(String[] arguments) {
        try {
            environment(arguments[0], System.getenv())
                    .forEach((name, value) -> System.out.print(name + "=" + value + '\0'));
            System.out.flush();
        } catch (IOException e) {
            System.exit(refuse(e));
        }
    }

    /** @return the exit status */
    static int refuse(IOException failure) {
        System.err.println("Node stops, its configuration is wrong: " + Backups.explain(failure));
        return WRONG_CONFIGURATION;
    }

    /** The settings of a directory, with absolute paths, under those of the environment. An empty variable overrides no setting. */
    public static Map<String, String> environment(String directory, Map<String, String> given) throws IOException {
        Path base;
        try {
            base = FileNames.path(directory).toAbsolutePath();
        } catch (FileNames.UndecodableException e) {
            throw new IOException(e.getMessage(), e);
        }
        Map<String, String> all = new HashMap<>(given);
        read(base).forEach((name, value) -> {
            if (given.getOrDefault(name, "").isEmpty()) {
                all.put(name, resolved(name, value, base));
            }
        });
        return all;
    }

    private static String resolved(String name, String value, Path base) {
        if (name.endsWith("_DIRS")) {
            return Stream.of(value.split(":")).map(one -> absolute(one, base)).collect(Collectors.joining(":"));
        }
        return PATH_NAME.matcher(name).matches() ? absolute(value, base) : value;
    }

    private static String absolute(String path, Path base) {
        return NO_PATH.matcher(path).matches() || path.startsWith("/") ? path : base + "/" + path;
    }

    /** The settings as they are in the file. */
    public static Map<String, String> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (Files.notExists(file)) {
            throw new IOException(file + " does not exist; name the directory of one node, as init makes it");
        }
        Map<String, String> settings = new LinkedHashMap<>();
        List<String> lines = text(file).lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher setting = LINE.matcher(lines.get(i));
            if (setting.matches()) {
                settings.put(setting.group(1), setting.group(3));
            } else if (!lines.get(i).isEmpty() && !lines.get(i).startsWith("#")) {
                throw new IOException(
                        "Line " + (i + 1) + " of " + file + " is not NAME=value, with a name in capitals");
            }
        }
        if (settings.isEmpty()) {
            throw new IOException(file + " has no settings"); // the node would be open to everybody
        }
        return settings;
    }

    /** Reads a file that an operator edits: UTF-8, or UTF-16 with a byte-order mark. */
    public static String text(Path file) throws IOException {
        try {
            return TextEncoding.decode(Files.readAllBytes(file));
        } catch (CharacterCodingException e) {
            throw new IOException(file + " is not in UTF-8", e);
        }
    }
}
