package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Predicate;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads the batches of one partition, as of the moment it was opened. Its bounds keep RocksDB from touching the blobs
 * of other partitions. Confined to one thread.
 */
final class BatchIterator implements AutoCloseable {
    private static final long READAHEAD_BYTES = 2L << 20;

    private final PartitionKey partition;
    private final Path directory;
    private final Slice lowerBound;
    private final Slice upperBound;
    private final ReadOptions options;
    private final RocksIterator iterator;

    /** Opens an iterator over the batches that start at or after {@code minBaseOffset}. */
    BatchIterator(RocksFamilies families, PartitionKey partition, long minBaseOffset, Path directory) {
        this.partition = partition;
        this.directory = directory;
        this.lowerBound = new Slice(partition.at(minBaseOffset));
        this.upperBound = new Slice(partition.at(Long.MAX_VALUE));
        this.options = new ReadOptions()
                .setReadaheadSize(READAHEAD_BYTES)
                .setIterateLowerBound(lowerBound)
                .setIterateUpperBound(upperBound);
        this.iterator = families.database().newIterator(families.batches(), options);
    }

    /**
     * Passes batches to {@code consumer} in order until it returns false, starting with the batch that contains {@code
     * fromOffset}, or else the next one.
     */
    void read(long fromOffset, Predicate<RecordBatch> consumer) throws RocksDBException {
        iterator.seekForPrev(partition.at(fromOffset));
        if (!iterator.isValid()) {
            iterator.status();
            iterator.seek(partition.at(fromOffset));
        }
        for (; iterator.isValid(); iterator.next()) {
            long baseOffset = ByteBuffer.wrap(iterator.key()).getLong(PartitionKey.BYTES - Long.BYTES);
            RecordBatch batch =
                    RecordBatch.parse(iterator.value(), baseOffset, directory.toString(), partition.topicPartition());
            if (batch.nextOffset() > fromOffset && !consumer.test(batch)) {
                return;
            }
        }
        iterator.status();
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        lowerBound.close();
        upperBound.close();
    }
}
