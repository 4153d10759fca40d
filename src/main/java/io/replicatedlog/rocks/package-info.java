/** Stores the index of streams in RocksDB. */
package io.replicatedlog.rocks;
