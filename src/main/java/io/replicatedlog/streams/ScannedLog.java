package io.replicatedlog.streams;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Erasure;
import io.replicatedlog.log.Records;
import io.replicatedlog.reading.EntrySource;
import io.replicatedlog.reading.LogPages;
import io.replicatedlog.reading.NewestFirst;
import io.replicatedlog.reading.ReadLevel;
import io.replicatedlog.reading.ShownRecords;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The committed entries of all streams whose names start with a prefix. Filters the log, and so needs no index. */
record StreamsWithPrefix(String prefix, ShownRecords shown, boolean showsErased) implements EntrySource {

    /** A page ends after this many bytes of records were examined, also if it is empty. */
    static final long MAX_EXAMINED_BYTES = 32L << 20;

    @Override
    public Page page(long from, int most, long enoughBytes) {
        LogPages.requireKept(shown.log(), from);
        long end = end();
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        long next = from;
        boolean lacksErased = false;
        for (long examined = 0; examined < MAX_EXAMINED_BYTES; ) {
            Records records = shown.page(next, end, ReadLevel.COMMITTED);
            if (records.isEmpty()) {
                break;
            }
            for (; next < records.end(); next++) {
                String name = records.streamAt(next);
                boolean isOurs = name != null && name.startsWith(prefix);
                if (isOurs && records.kindAt(next) == Entry.Kind.ERASED && !showsErased) {
                    lacksErased = true;
                } else if (isOurs) {
                    entries.add(records.entryAt(next));
                    bytes += records.messageSizeAt(next);
                    if (entries.size() >= most || bytes >= enoughBytes) {
                        return new Page(entries, next + 1, bytes, lacksErased);
                    }
                }
            }
            examined += records.sizeInBytes();
        }
        return new Page(entries, next, bytes, lacksErased);
    }

    @Override
    public void fill(NewestFirst page) {
        page.scan(shown, ReadLevel.COMMITTED, name -> name != null && name.startsWith(prefix), showsErased);
    }

    @Override
    public EntrySource withErased() {
        return new StreamsWithPrefix(prefix, shown, true);
    }

    @Override
    public EntrySource withErasures() {
        return new WithErasures(this, prefix + '*', shown, Optional.empty());
    }

    @Override
    public boolean lacksErased(long from) {
        return !showsErased && shown.erasuresOf(from).anyMatch(this::maySelect);
    }

    private boolean maySelect(Erasure erasure) {
        if (!erasure.isOfOneEntry()) {
            return erasure.streams().startsWith(prefix)
                    || erasure.prefix().filter(prefix::startsWith).isPresent();
        }
        Records one = shown.log().read(erasure.before() - 1, 1, 1);
        String name = one.isEmpty() ? null : one.streamAt(one.first());
        return name != null && name.startsWith(prefix);
    }

    @Override
    public long first() {
        return shown.log().start();
    }

    @Override
    public long end() {
        return shown.readers().end(ReadLevel.COMMITTED);
    }

    /** Any committed entry ends the wait. */
    @Override
    public CompletableFuture<Void> await(long from) {
        return shown.readers().await(ReadLevel.COMMITTED, from);
    }

    @Override
    public boolean hasGaps() {
        return true;
    }
}
