package io.replicatedlog.backup;

import static io.replicatedlog.backup.SampleArchive.erasure;
import static io.replicatedlog.backup.SampleArchive.message;

import io.replicatedlog.log.Entry;
import io.replicatedlog.syntax.Age;
import io.replicatedlog.syntax.Erasure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node and its archive. All timestamps are of 1970, as from a clock that is far behind. */
abstract class BackupsOfANode {

    protected final List<String> lines = new ArrayList<>();
    protected final Backups reports = new Backups(null, null, lines::add, lines::add, line -> {}, state -> {});
    protected final Archives tasks = new Archives(reports);

    @TempDir
    protected Path folder;

    protected Path archive;
    protected SampleSource node;
    protected Optional<String> upload = Optional.empty();

    @BeforeEach
    void startNode() throws IOException {
        archive = folder.resolve("archive");
        node = new SampleSource();
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    protected void append(String stream, String text) {
        add(message(node.entries.size(), 1, stream, text));
    }

    protected void erase(String streams) {
        add(erasure(node.entries.size(), 1, new Erasure(streams, node.entries.size())));
    }

    private void add(Entry entry) {
        node.entries = Stream.concat(node.entries.stream(), Stream.of(entry)).toList();
    }

    protected void pass(String time) {
        node.uptimeMs.addAndGet(Age.of(time).ms());
    }

    protected void backUp() throws IOException {
        backUp("", "");
    }

    /** An empty age is not given. */
    protected void backUp(String keep, String eraseAfter) throws IOException {
        tasks.save(
                node.source(true),
                new ArchiveBackup.Options(
                        archive, false, Age.parseOrForever(keep), Age.parseOrForever(eraseAfter), upload));
    }

    /** Adds a part for each further entry, as frequent backups do. */
    protected void addSmallParts(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            append("s", "small");
            SampleArchive.add(archive, node.log, List.of(node.entries.getLast()), 1);
        }
    }

    /** The content of all files at or below a path. */
    protected static String bytes(Path path) throws IOException {
        return String.join("", SampleArchive.files(path).values());
    }

    protected List<PartFile> parts() throws IOException {
        return Archive.open(archive).parts();
    }
}
