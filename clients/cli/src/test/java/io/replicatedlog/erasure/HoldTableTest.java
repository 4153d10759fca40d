package io.replicatedlog.erasure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.replicatedlog.ProjectRoot;
import io.replicatedlog.cli.InProcessCommand;
import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Log;
import io.replicatedlog.log.disk.DirectoryDisk;
import io.replicatedlog.log.disk.Disk;
import io.replicatedlog.log.disk.SimulatedDisk;
import io.replicatedlog.policy.Policy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Each way to delete in the manual's list spares a held message, and takes it once the hold is lifted. The log begins with a free and a
 * held message of the year 2001.
 */
class HoldTableTest extends LoneNode {

    private static final String SECRET = "the held message";
    private static final long HELD = 1;
    private static final long SETTLE_MS = 30_000;

    /**
     * @param row of the manual's list
     * @param prepare runs before the hold is placed
     */
    private record Way(
            String row,
            String how,
            boolean isOfArchive,
            Consumer<HoldTableTest> prepare,
            Consumer<HoldTableTest> delete) {

        Way(String row, String how, Consumer<HoldTableTest> delete) {
            this(row, how, false, _ -> {}, delete);
        }

        @Override
        public String toString() {
            return row + " " + how;
        }
    }

    private static final List<Way> WAYS = List.of(
            new Way("trim", "by force", test -> test.trim(HELD + 1)),
            new Way("erase", "by name", test -> test.erase("acme:1")),
            new Way("erase", "by a wider prefix", test -> test.erase("a*")),
            new Way("erase", "by offset", test -> test.eraseOffset(HELD)),
            new Way(
                    "erase",
                    "below an offset",
                    test -> test.finish(test.node
                            .erasures()
                            .ofStreamsBefore("acme:1", HELD + 1, false)
                            .append(CAUSE))),
            new Way(
                    "erase",
                    "a trimmed offset in the archive",
                    true,
                    test -> test.trim(HELD + 1),
                    test -> test.eraseOffset(HELD)),
            new Way("prune", "", true, _ -> {}, HoldTableTest::prune),
            new Way("backup", "after an earlier erasure", true, test -> test.erase("a*"), _ -> {}),
            new Way("rules add", "with retention", test -> test.rule("add retention 1s")),
            new Way("rules add", "with expiry", test -> test.rule("add expire a* 1s")),
            new Way("replicatedlog.retention", "by age", test -> test.restartWith("retention", "1s")),
            new Way("replicatedlog.retention", "by size", test -> test.restartWith("retention-bytes", "4096")),
            new Way("replicatedlog.expire", "of the stream itself", test -> test.restartWith("expire", "acme:1=1s")),
            new Way("replicatedlog.expire", "of a wider prefix", test -> test.restartWith("expire", "a*=1s")),
            new Way(
                    "replicatedlog.expire",
                    "in the archive",
                    true,
                    test -> test.trim(HELD + 1),
                    test -> test.restartWith("expire", "a*=1s")));

    /** The other rows, and why this table lacks them. */
    private static final Map<String, String> OTHERS = Map.of(
            "replicatedlog.testing-api.enabled", "RulesIT tries it on real nodes",
            "reverted", "keeps each whole append",
            "site takeover", "saves what it leaves out",
            "replicatedlog.data-directory", "leaves the old directory",
            "replicatedlog.storage=memory", "leaves the files",
            "replicatedlog.recovery-answers", "accepts a loss that has already happened",
            "./cluster wipe", "deletes the files of stopped nodes, as rm does");

    @TempDir
    private Path folder;

    private Disk disk = new SimulatedDisk();
    private ReadServer server;

    @Override
    protected Disk disk() {
        return disk;
    }

    @BeforeEach
    void fill() throws IOException {
        settings.put("replicatedlog.rules-wait", "0s");
        server = new ReadServer(() -> node);
        start();
        append("another", "the free message");
        append("acme:1", SECRET);
        time.setWallClock(System.currentTimeMillis());
        append("other", "x".repeat(3_000));
        run("backup @archive/");
    }

    @AfterEach
    void close() throws IOException {
        server.close();
        disk.close();
    }

    @Test
    void shouldHaveEachRowOfTheManual() throws IOException {
        String list = Files.readString(ProjectRoot.resolve("docs/operate/deletion-protection.md"))
                .split("## Everything that deletes or overwrites")[1];

        assertThat(list.lines().filter(line -> line.startsWith("| `")).map(line -> line.split("`")[1]))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(WAYS.stream().map(Way::row), OTHERS.keySet().stream())
                                .distinct()
                                .toList());
    }

    @ParameterizedTest
    @FieldSource("WAYS")
    void shouldSpareAHeldMessageUntilTheHoldIsLifted(Way way) {
        way.prepare().accept(this);
        rule("add hold acme:*");
        assertThat(survives(way)).isTrue();

        rule("remove hold acme:*");
        assertThat(survives(way)).isFalse();
    }

    private boolean survives(Way way) {
        run("backup @archive/ --erase-after 0s");
        Optional.ofNullable(catchThrowable(() -> way.delete().accept(this)))
                .ifPresent(refusal -> assertThat(refusal).hasMessageContaining("hold acme:*"));
        if (way.isOfArchive()) {
            time.advance(SETTLE_MS);
            run("backup @archive/");
            return archiveHas(SECRET);
        }
        time.advance(SETTLE_MS);
        return log().start() <= HELD
                && node.streams().named("acme:1").page(HELD, 1, 999).entries().stream()
                        .map(Entry::message)
                        .anyMatch(SECRET::equals);
    }

    @Test
    void shouldRemoveTheOtherErasedMessagesFromAnArchive() {
        erase("a*");
        rule("add hold acme:*");

        assertThat(run("backup @archive/ --erase-after 0s")).contains("keeps the erased messages of held streams");

        assertThat(archiveHas("the free message")).isFalse();
        run("copy @archive @copy");
        assertThat(has("copy", SECRET)).isTrue();
    }

    @Test
    void shouldRemoveNothingWhileAPartWithAHoldMayBeElsewhere() throws IOException {
        rule("add hold b");
        run("backup @archive/");
        List<Path> uploaded;
        try (Stream<Path> files = Files.list(folder.resolve("archive"))) {
            uploaded = files.filter(file -> file.toString().endsWith(".part")).toList();
        }
        long offset = append("c", "may be held");
        run("backup @archive/");
        eraseOffset(offset);
        for (Path part : uploaded) {
            Files.delete(part);
        }

        InProcessCommand backup =
                InProcessCommand.run(server.url(), "backup", folder + "/archive/", "--erase-after", "0s");

        assertThat(backup.output()).contains("lacks a part");
        assertThat(archiveHas("may be held")).isTrue();
    }

    @Test
    void shouldPruneNoPartThatTheRulesNeed() {
        time.setWallClock(time.wallClockMs() - 10_000_000_000L);
        rule("add revoke eve");
        time.setWallClock(System.currentTimeMillis());
        append("other", "new");
        run("backup @archive/");

        assertThat(run("prune @archive --keep 1d --yes --trust-timestamps")).startsWith("Deleted 1 part");
        assertThat(restored("archive", "")).containsExactly("revoke eve");
    }

    /** The rules are at the offsets 3 and 5. A download lacks the names that start with a dot. */
    @ParameterizedTest
    @CsvSource({
        "'', 7",
        "--from 2, 7",
        "--until 6, 6",
        "--until 5, 6",
        "--until 2, 3",
        "--from 6, 8",
        "--from 4 --until 5, 6"
    })
    void shouldLoseNoRuleInAPartialRestore(String range, long end) {
        addRulesAndBackUp();

        assertThat(restored("archive", range)).containsExactly("hold acme:*", "revoke eve");
        assertThat(log().end()).isEqualTo(end);
    }

    @Test
    void shouldLoseNoRuleInAPartialCopy() {
        addRulesAndBackUp();
        run("copy @archive @copy --from 6");

        assertThat(restored("copy", "")).containsExactly("hold acme:*", "revoke eve");
    }

    private void addRulesAndBackUp() {
        rule("add hold acme:*");
        append("other", "between");
        rule("add revoke eve");
        append("other", "last");
        run("backup @archive/");
    }

    private List<String> restored(String archive, String range) {
        run(("restore @" + archive + "/ @data " + range).strip());
        try {
            disk = new DirectoryDisk(folder.resolve("data"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        start();
        return node.rules().committed().listed().stream()
                .map(Policy.Listed::rule)
                .map(Object::toString)
                .toList();
    }

    private Log log() {
        return node.storage().log();
    }

    private void trim(long before) {
        finish(node.trims().carryOut(node.trims().check(before), "eve"));
    }

    private void eraseOffset(long offset) {
        finish(node.erasures().ofEntry(offset, true, any -> {}).append(CAUSE));
    }

    private void prune() {
        run("prune @archive --keep 1d --yes --trust-timestamps");
    }

    private void restartWith(String setting, String value) {
        settings.put("replicatedlog." + setting, value);
        start();
    }

    private boolean archiveHas(String message) {
        return has("archive", message);
    }

    private boolean has(String archive, String message) {
        try (Stream<Path> files = Files.list(folder.resolve(archive))) {
            for (Path file : files.toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(message)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String run(String line) {
        InProcessCommand result = InProcessCommand.run(
                server.url(),
                Stream.of(line.split(" "))
                        .map(word -> word.replace("@", folder + "/"))
                        .toArray(String[]::new));
        assertThat(result.status()).as("%s: %s", line, result.output()).isEqualTo(0);
        return result.output();
    }
}
