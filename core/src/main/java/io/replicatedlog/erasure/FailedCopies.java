package io.replicatedlog.erasure;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.FailedCopy;
import io.replicatedlog.log.Log;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.streams.NamedStreams;
import io.replicatedlog.streams.StreamSummary;
import io.replicatedlog.syntax.StreamName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Finds the committed records of the streams {@code failed:NAME} that readers still see. May wait for the disk. */
record FailedCopies(Log log, NamedStreams streams) {

    private static final int PAGE = 100;

    /** The offsets of the wanted records from an offset on, and of the records that copy those in turn. */
    NavigableSet<Long> find(long from, Predicate<FailedCopy> isWanted) {
        NavigableSet<Long> found = new TreeSet<>();
        List<FailedCopy> ofCopies = new ArrayList<>();
        forEach(from, copy -> {
            if (isWanted.test(copy)) {
                found.add(copy.offset());
            } else if (copy.stream().startsWith(StreamName.FAILED)) {
                ofCopies.add(copy);
            }
        });
        ofCopies.sort(Comparator.comparingLong(FailedCopy::offset));
        for (FailedCopy copy : ofCopies) {
            if (found.contains(copy.original())) {
                found.add(copy.offset());
            }
        }
        return found;
    }

    private void forEach(long from, Consumer<FailedCopy> receiver) {
        List<StreamSummary> some = streams.list(StreamName.FAILED, "", PAGE);
        while (!some.isEmpty()) {
            some.forEach(stream -> forEach(stream, from, receiver));
            some = some.size() < PAGE
                    ? List.of()
                    : streams.list(StreamName.FAILED, some.get(PAGE - 1).name(), PAGE);
        }
    }

    private void forEach(StreamSummary stream, long from, Consumer<FailedCopy> receiver) {
        EntrySource records = streams.named(stream.name());
        for (long next = from; next <= stream.last(); ) {
            EntrySource.Page page = records.page(Math.max(next, log.start()), PAGE, LogPages.PAGE_BYTES);
            for (Entry entry : page.entries()) {
                FailedCopy.allOf(entry).forEach(receiver);
            }
            next = page.next() > next ? page.next() : Long.MAX_VALUE;
        }
    }
}
