package io.streamwright.store.rocksdb;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.store.committed.Checkpoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.Uuid;

/**
 * Serializes a {@link Checkpoint}, the record of when a store was last up to date with its changelog, for RocksDB.
 *
 * <p>The fields are format version (1 byte), topic id (16), time (8), end offset (8) and partition time (8). The value
 * is stored beside the {@link StorePosition} under a key of its own, which releases without checkpoints ignore.
 */
final class CheckpointFormat {
    private static final byte FORMAT = 1;
    private static final int BYTES = 1 + 5 * Long.BYTES;

    private CheckpointFormat() {}

    static byte[] key(String store) {
        return ("\0checkpoint " + store).getBytes(StandardCharsets.UTF_8);
    }

    static byte[] encode(Checkpoint checkpoint) {
        return ByteBuffer.allocate(BYTES)
                .put(FORMAT)
                .putLong(checkpoint.topicId().getMostSignificantBits())
                .putLong(checkpoint.topicId().getLeastSignificantBits())
                .putLong(checkpoint.timeMs())
                .putLong(checkpoint.endOffset())
                .putLong(checkpoint.partitionTime())
                .array();
    }

    static Checkpoint decode(String store, byte[] bytes) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        if (bytes.length != BYTES || in.get() != FORMAT) {
            throw new ProcessorStateException("the checkpoint of store " + store
                    + " has an unknown format: run the version that wrote the state");
        }
        return new Checkpoint(new Uuid(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong());
    }
}
