package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Stores the embedded log's record batches and its metadata on topics, partitions, transactions and groups.
 *
 * <p>Thread-safe: one thread writes, and any thread may read batches. All batches at offsets that the log has made
 * visible to readers can be read.
 */
public interface LogStorage extends AutoCloseable {

    /** Returns the directory or name, for messages. */
    String location();

    /**
     * Applies a write atomically.
     *
     * @param sync whether it must survive a machine crash on return; otherwise the next synced write makes it durable
     * @throws org.apache.kafka.common.errors.KafkaStorageException if it failed; the outcome is unknown, and {@link
     *     #recover} must be called before the next write
     */
    void write(StorageWrite write, boolean sync);

    /**
     * Makes storage usable after a failed write; later reads reflect the persisted data.
     *
     * @throws org.apache.kafka.common.errors.KafkaStorageException if it is still unusable; retry
     */
    void recover();

    /** Hands all entries of a table to the consumer, sorted by key. */
    void forEach(StateTable table, BiConsumer<String, byte[]> entries);

    /**
     * Passes a partition's batches to the consumer in order until it returns false, starting with the batch that
     * contains the offset, or else the next one.
     *
     * @throws org.apache.kafka.common.errors.CorruptRecordException if a batch is corrupt; earlier ones have been
     *     delivered
     */
    void readBatches(PartitionKey partition, long fromOffset, Predicate<RecordBatch> consumer);

    /**
     * Does background upkeep, above all freeing the space of deleted batches. It may take long; one thread calls it.
     *
     * @param urgentOnly whether to leave small amounts for a later call
     * @return whether space was reclaimed
     */
    boolean maintain(boolean urgentOnly);

    /** Returns the id of a log in a directory, which a backup keeps and a repair does not. Any thread may call it. */
    Optional<String> logId();

    /** Copies a consistent snapshot of all data into a missing or empty directory. Any thread may call it. */
    void backup(Path target);

    /** Closes storage. Idempotent. */
    @Override
    void close();
}
