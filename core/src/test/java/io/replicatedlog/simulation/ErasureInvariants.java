package io.replicatedlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.SampleRecords;
import io.replicatedlog.log.StorageException;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.search.EntryFilter;
import io.replicatedlog.streams.IndexBehindException;
import io.replicatedlog.syntax.Erasure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** No read of a node shows an erased message after a read could see the erasure, and no other message is ever lost. */
final class ErasureInvariants {

    private static final List<String> STREAMS = List.of("s3", "s4", "s7", "r1", "t1", Erasure.STREAM);

    private final Node node;
    private final Archive archive;
    private final Run run;

    /** The node has shown the committed erasures below this offset, in this process or an earlier one. */
    private long shownUntil;

    private long erasedEntries;

    ErasureInvariants(Node node, Archive archive, Run run) {
        this.node = node;
        this.archive = archive;
        this.run = run;
    }

    /** The number of erased entries that reads have shown. */
    long erasedEntries() {
        return erasedEntries;
    }

    void storageLost() {
        shownUntil = 0;
    }

    void checkReads() {
        archive.update(node.log(), node.committed(), run.time.nowMs()); // a suspended task may have committed more
        List<Entry> committed = read(node.process().wholeLog(ReadLevel.COMMITTED));
        long until = Math.max(shownUntil, node.readableEnd(ReadLevel.COMMITTED));
        for (Entry entry : committed) {
            assertThat(archive.messageOf(entry))
                    .isEqualTo(archive.from(entry.offset()).get(0));
            if (archive.isErased(entry, until) && entry.kind() != Entry.Kind.ERASED) {
                throw new AssertionError(node + " shows " + entry + " after an erasure below " + until);
            }
        }
        erasedEntries += committed.stream()
                .filter(entry -> entry.kind() == Entry.Kind.ERASED)
                .count();
        // A full or failing disk cannot store that an erasure is committed.
        if (!node.disk.hasFailed()) {
            shownUntil = until;
        }

        List<Entry> local = read(node.process().wholeLog(ReadLevel.LOCAL));
        List<Erasure> seen =
                local.stream().flatMap(entry -> entry.asErasure().stream()).toList();
        assertThat(local)
                .as("messages that %s shows together with their erasure", node)
                .noneMatch(entry -> entry.kind() == Entry.Kind.MESSAGE
                        && seen.stream().anyMatch(erasure -> erasure.selects(entry.offset(), entry.stream())));

        String stream = STREAMS.get(run.random.nextInt(STREAMS.size()));
        String prefix = stream.substring(0, 1);
        checkSource(node.process().streams().withPrefix(prefix), committed, name -> name.startsWith(prefix));
        checkSearch(committed);
        try {
            checkSource(node.process().streams().named(stream), committed, stream::equals);
        } catch (IndexBehindException | StorageException e) {
            // The index is damaged, and is built again.
        }
    }

    /** The summaries rule every message out, and must still lead to the erased ones. */
    private void checkSearch(List<Entry> committed) {
        EntryFilter nothing = EntryFilter.of(List.of("no=match"), List.of(), Optional.empty(), false);
        assertThat(node.process()
                        .streams()
                        .matching(nothing)
                        .page(node.log().start(), 1, 1)
                        .lacksErased())
                .as("a search on %s says that it lacks erased entries", node)
                .isEqualTo(committed.stream().anyMatch(entry -> entry.kind() == Entry.Kind.ERASED));
    }

    private void checkSource(EntrySource source, List<Entry> committed, Predicate<String> hasStream) {
        List<Entry> all = committed.stream()
                .filter(entry -> hasStream.test(entry.stream()))
                .toList();
        List<Entry> kept =
                all.stream().filter(entry -> entry.kind() != Entry.Kind.ERASED).toList();
        EntrySource.Page page = source.page(node.log().start(), Integer.MAX_VALUE, Long.MAX_VALUE);

        assertThat(page.entries()).as("the entries of some streams on %s", node).isEqualTo(kept);
        assertThat(page.lacksErased())
                .as("the page says that it lacks erased entries")
                .isEqualTo(kept.size() < all.size());
    }

    private List<Entry> read(EntrySource source) {
        List<Entry> entries = new ArrayList<>();
        for (long next = node.log().start(); next < source.end(); ) {
            EntrySource.Page page = source.page(next, Integer.MAX_VALUE, Long.MAX_VALUE);
            entries.addAll(page.entries());
            next = page.next();
        }
        return entries;
    }

    /** Checks that the files have no erased message, some time after the last fault. */
    void checkFiles() {
        assertThat(SampleRecords.list(node.log()))
                .as("erased messages in the files of %s", node)
                .noneMatch(entry -> entry.kind() == Entry.Kind.MESSAGE && archive.isErased(entry, Long.MAX_VALUE));
    }
}
