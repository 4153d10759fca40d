package io.replicatedlog.reading;

import io.replicatedlog.log.Entry;
import io.replicatedlog.log.Records;
import io.replicatedlog.search.EntryFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** All entries that a level shows. An erased entry keeps its place. */
public record WholeLog(ShownRecords shown, ReadLevel level) implements EntrySource {

    @Override
    public Page page(long from, int most, long enoughBytes) {
        LogPages.requireKept(shown.log(), from);
        Records records = shown.page(from, endAfter(from, most, end()), level);
        List<Entry> entries = new ArrayList<>(records.count());
        long bytes = 0;
        for (Entry entry : records) {
            entries.add(entry);
            bytes += records.messageSizeAt(entry.offset());
            if (bytes >= enoughBytes) {
                break;
            }
        }
        return new Page(entries, from + entries.size(), bytes);
    }

    @Override
    public void fill(NewestFirst page) {
        page.scan(shown, level, page.lowest(), any -> true, true, EntryFilter.NONE);
    }

    @Override
    public long first() {
        return shown.log().start();
    }

    @Override
    public long end() {
        return shown.readers().end(level);
    }

    @Override
    public long endAfter(long from, long count, long end) {
        return from + Math.min(count, Math.max(0, end - from));
    }

    @Override
    public CompletableFuture<Void> await(long from) {
        return shown.readers().await(level, from);
    }

    @Override
    public boolean hasGaps() {
        return false;
    }
}
