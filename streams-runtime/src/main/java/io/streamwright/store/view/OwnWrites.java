package io.streamwright.store.view;

import io.streamwright.KeyValue;
import io.streamwright.store.committed.KeyRange;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a store with its uncommitted writes, for a query by code that the store's task is running.
 *
 * <p>Confined to the task's thread.
 */
record OwnWrites(String store, StoreBytes transactional) implements StoreBytes {
    @Override
    public byte @Nullable [] get(Bytes key) {
        return transactional.get(key);
    }

    @Override
    public StoreIterator iterate(KeyRange range, boolean forward) {
        return transactional.iterate(range, forward);
    }

    @Override
    public @Nullable KeyValue<Bytes, byte[]> nearest(KeyRange range, boolean forward) {
        return transactional.nearest(range, forward);
    }

    @Override
    public long approximateEntries() {
        return transactional.approximateEntries();
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        requireWritable();
    }

    @Override
    public void requireWritable() {
        throw new UnsupportedOperationException(
                "store " + store + " can only be read by a query; processors write to it");
    }

    @Override
    public long currentTimestamp() {
        return transactional.currentTimestamp();
    }

    @Override
    public long uncommittedBytes() {
        return transactional.uncommittedBytes();
    }

    @Override
    public Map<TopicPartition, Long> consumed() {
        return transactional.consumed();
    }

    @Override
    public boolean isClosed() {
        return transactional.isClosed();
    }
}
