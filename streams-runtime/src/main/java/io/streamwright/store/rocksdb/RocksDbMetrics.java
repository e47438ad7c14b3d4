package io.streamwright.store.rocksdb;

import static org.rocksdb.TickerType.BLOCK_CACHE_DATA_HIT;
import static org.rocksdb.TickerType.BLOCK_CACHE_DATA_MISS;
import static org.rocksdb.TickerType.BLOCK_CACHE_FILTER_HIT;
import static org.rocksdb.TickerType.BLOCK_CACHE_FILTER_MISS;
import static org.rocksdb.TickerType.BLOCK_CACHE_INDEX_HIT;
import static org.rocksdb.TickerType.BLOCK_CACHE_INDEX_MISS;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.metrics.MetricGroup;
import java.math.BigInteger;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.HistogramData;
import org.rocksdb.HistogramType;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/**
 * Publishes the properties (KIP-607) and statistics (KIP-471) of a task's database.
 *
 * <p>Thread-safe: reads hold this object's monitor, because reading a closed database would crash the JVM.
 */
final class RocksDbMetrics implements AutoCloseable {
    private static final double MICROS_PER_MS = 1_000;

    private static final List<String> PROPERTIES = List.of(
            "background-errors",
            "block-cache-capacity",
            "block-cache-pinned-usage",
            "block-cache-usage",
            "compaction-pending",
            "cur-size-active-mem-table",
            "cur-size-all-mem-tables",
            "estimate-pending-compaction-bytes",
            "estimate-table-readers-mem",
            "live-sst-files-size",
            "mem-table-flush-pending",
            "num-deletes-active-mem-table",
            "num-deletes-imm-mem-tables",
            "num-entries-active-mem-table",
            "num-entries-imm-mem-tables",
            "num-immutable-mem-table",
            "num-live-versions",
            "num-running-compactions",
            "num-running-flushes",
            "size-all-mem-tables",
            "total-sst-files-size");

    private final RocksDB database;
    private final @Nullable Statistics statistics;

    private boolean closed;

    /** @param statistics a handle that is closed with this object; null if the database keeps none */
    RocksDbMetrics(RocksDB database, @Nullable Statistics statistics) {
        this.database = database;
        this.statistics = statistics;
    }

    /** Adds the metrics of the store in a column family. */
    void publish(ColumnFamilyHandle family, MetricGroup store) {
        for (String name : PROPERTIES) {
            // BigInteger, because applications written for Kafka Streams cast to it.
            store.gauge(name, "The RocksDB property " + name, () -> BigInteger.valueOf(property(family, name)));
        }
        store.value("number-open-files", "The number of open SST files", () -> openFiles(family));
        publishStatistics(store);
    }

    /** The database keeps all of its live SST files open, unless a config setter limits their number. */
    private synchronized long openFiles(ColumnFamilyHandle family) {
        return closed ? 0 : database.getColumnFamilyMetaData(family).fileCount();
    }

    /** Returns a numeric property, named without the prefix {@code rocksdb.}; 0 once the database is closed. */
    synchronized long property(ColumnFamilyHandle family, String name) {
        try {
            return closed ? 0 : database.getLongProperty(family, "rocksdb." + name);
        } catch (RocksDBException e) {
            throw new ProcessorStateException("cannot read " + name + " of " + database.getName(), e);
        }
    }

    private void publishStatistics(MetricGroup store) {
        hitRatio(store, "memtable", TickerType.MEMTABLE_HIT, TickerType.MEMTABLE_MISS);
        hitRatio(store, "block-cache-data", BLOCK_CACHE_DATA_HIT, BLOCK_CACHE_DATA_MISS);
        hitRatio(store, "block-cache-index", BLOCK_CACHE_INDEX_HIT, BLOCK_CACHE_INDEX_MISS);
        hitRatio(store, "block-cache-filter", BLOCK_CACHE_FILTER_HIT, BLOCK_CACHE_FILTER_MISS);
        store.totalAndRate("memtable-bytes-flushed", "bytes flushed", ticker(TickerType.FLUSH_WRITE_BYTES));
        store.rate("bytes-read-compaction", "bytes read by compactions", ticker(TickerType.COMPACT_READ_BYTES));
        store.rate("bytes-written-compaction", "bytes written by compactions", ticker(TickerType.COMPACT_WRITE_BYTES));
        durations(store, "memtable-flush-time", "flush", HistogramType.FLUSH_TIME);
        durations(store, "compaction-time", "compaction", HistogramType.COMPACTION_TIME);
        store.total(
                "write-stall-duration", "ms for which writes stalled", () -> count(TickerType.STALL_MICROS) / 1_000);
        store.value(
                "write-stall-duration-avg",
                "The average duration of a write stall in ms",
                () -> durationMs(HistogramType.WRITE_STALL, HistogramData::getAverage));
        store.total("number-file-errors", "errors in opening files", ticker(TickerType.NO_FILE_ERRORS));
    }

    private void hitRatio(MetricGroup store, String where, TickerType hits, TickerType misses) {
        store.ratio(
                where + "-hit-ratio",
                "The fraction of lookups that hit: " + where,
                ticker(hits),
                () -> count(hits) + count(misses));
    }

    private void durations(MetricGroup store, String name, String event, HistogramType type) {
        String measured = " duration of a " + event + " in ms";
        store.value(name + "-avg", "The average" + measured, () -> durationMs(type, HistogramData::getAverage));
        store.value(name + "-min", "The minimum" + measured, () -> durationMs(type, HistogramData::getMin));
        store.value(name + "-max", "The maximum" + measured, () -> durationMs(type, HistogramData::getMax));
    }

    private LongSupplier ticker(TickerType type) {
        return () -> count(type);
    }

    private synchronized long count(TickerType type) {
        return closed || statistics == null ? 0 : statistics.getTickerCount(type);
    }

    private synchronized double durationMs(HistogramType type, ToDoubleFunction<HistogramData> micros) {
        if (closed || statistics == null) {
            return Double.NaN;
        }
        HistogramData histogram = statistics.getHistogramData(type);
        return histogram.getCount() == 0 ? Double.NaN : micros.applyAsDouble(histogram) / MICROS_PER_MS;
    }

    /** Ends all reads. Call it before closing the database. */
    @Override
    public synchronized void close() {
        closed = true;
        if (statistics != null) {
            statistics.close();
        }
    }
}
