package io.replicatedlog.released;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Data directories and backups that a release wrote; {@code system-tests/released/README.md} describes how. */
public record RecordedData(Release release) {

    /** A node that was the last member of its log. */
    public static final String ALONE = "alone";

    /** One of three members, which was not the primary. */
    public static final String SECONDARY = "secondary";

    /** A node of another log, with a committed entry that its primary lacked. */
    public static final String DIVERGED = "diverged";

    /** The only node of a third log, with a key index, a summary and measured ages. */
    public static final String INDEXED = "indexed";

    public Path fullBackup() {
        return file("full.backup");
    }

    /** The same backup, continued by a later one. */
    public Path continuedBackup() {
        return file("continued.backup");
    }

    private Path file(String name) {
        return release.file("data").resolve(name);
    }

    /** Copies a data directory or an archive, so that a test can change it. */
    public Path copy(String node, Path to) throws IOException {
        return copyFolder(file(node), to);
    }

    /** Copies an auditor's folder: evidence, both keys, and a receipt with its message. */
    public Path copyAudit(Path to) throws IOException {
        return copyFolder(release.file("audit"), to);
    }

    /** Copies the directory of {@code init}, as {@code prod}, and its tokens. */
    public Path copyInit(Path to) throws IOException {
        return copyFolder(release.file("init"), to);
    }

    static Path copyFolder(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = to.resolve(from.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy);
            }
        }
        return to;
    }

    /** The offsets that the consumer {@code billing} of the streams {@code order-*} has handled. */
    public List<Long> handled() throws IOException {
        return Files.readAllLines(file("billing.handled")).stream()
                .map(Long::valueOf)
                .toList();
    }

    /** The entries that the release read from the data directory, in the form that the README describes. */
    public List<String> entries(String node) throws IOException {
        return Files.readAllLines(file(node + ".entries"), UTF_8);
    }

    /** What the release read from the files {@code durable} and {@code diverged}. */
    public List<String> markers(String node) throws IOException {
        return Files.readAllLines(file(node + ".markers"), UTF_8);
    }

    /** The text of the bookmark after each entry of the streams {@code order-*}. */
    public List<String> bookmarks() throws IOException {
        return Files.readAllLines(file("orders.bookmarks"));
    }

    /** The offset behind the last entry of the log. */
    public long end() throws IOException {
        List<String> entries = entries(ALONE);
        return Long.parseLong(entries.getLast().split(" ")[0]) + 1;
    }

    /** The lines of a node's identity file. */
    public List<String> identity(String node) throws IOException {
        return Files.readAllLines(file(node).resolve("identity"), UTF_8);
    }

    /** The URL of the last primary. */
    public String url(String node) throws IOException {
        return identity(node).stream()
                .filter(line -> line.startsWith("primary "))
                .findFirst()
                .orElseThrow()
                .substring("primary ".length());
    }
}
