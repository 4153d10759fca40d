package io.replicatedlog.rocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open RocksDB with its settings. Its memory does not grow with its content: two write buffers and one cache, which
 * also has the filters and the indexes of the files. Thread-safe until it is closed.
 */
final class RocksDatabase {

    private static final int FILTER_BITS_PER_KEY = 10;
    private static final int MAX_OPEN_FILES = 256;

    private final LRUCache cache;
    private final BloomFilter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final Options options = new Options();

    /** Writes survive the end of the process. The log has them in any case, so they are forced only before a trim. */
    private final WriteOptions unforced = new WriteOptions();

    private final CompactRangeOptions compaction = new CompactRangeOptions();
    private final boolean isWritable;
    private RocksDB db;

    private RocksDatabase(long bufferBytes, boolean isNew, boolean isWritable) {
        this.cache = new LRUCache(2 * bufferBytes, 2);
        this.isWritable = isWritable;
        options.setCreateIfMissing(isNew)
                .setWriteBufferSize(bufferBytes)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setAllowFAllocate(false) // would reserve many times the size of a small index
                .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
                .setKeepLogFileNum(1)
                .setStatsDumpPeriodSec(0)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        .setCacheIndexAndFilterBlocks(true)
                        .setPinL0FilterAndIndexBlocksInCache(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true));
    }

    /**
     * @param bufferBytes of each write buffer, and half of the cache. A start after a crash reads up to twice this much again
     * @param isWritable if false, opening needs no space on the disk
     */
    static RocksDatabase open(Path folder, long bufferBytes, boolean isNew, boolean isWritable)
            throws IOException, RocksDBException {
        RocksLibrary.OF_PROCESS.load(folder);
        RocksDatabase database = new RocksDatabase(bufferBytes, isNew, isWritable);
        try {
            database.db = isWritable
                    ? RocksDB.open(database.options, folder.toString())
                    : RocksDB.openReadOnly(database.options, folder.toString());
            return database;
        } catch (RocksDBException e) {
            database.close();
            throw e;
        }
    }

    RocksDB db() {
        return db;
    }

    boolean isWritable() {
        return isWritable;
    }

    void write(WriteBatch batch) throws RocksDBException {
        db.write(unforced, batch);
    }

    void compact() throws RocksDBException {
        db.compactRange(db.getDefaultColumnFamily(), null, null, compaction);
    }

    /** Makes {@link #compact} fail soon, now and later. Allowed after the close. */
    synchronized void cancelCompaction() {
        if (compaction.isOwningHandle()) {
            compaction.setCanceled(true);
        }
    }

    synchronized void close() {
        if (db != null) {
            db.close();
        }
        List.of(compaction, unforced, options, filter, cache).forEach(AbstractNativeReference::close);
    }
}
