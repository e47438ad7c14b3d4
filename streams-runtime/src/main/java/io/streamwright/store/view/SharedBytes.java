package io.streamwright.store.view;

import io.streamwright.KeyValue;
import io.streamwright.loop.Owner;
import io.streamwright.metrics.StoreMeter;
import io.streamwright.store.committed.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Gives both processors and interactive queries access to the serialized entries of a built-in store that a custom
 * store wraps.
 *
 * @param transactional the entries including uncommitted writes, which the task's thread uses
 * @param owner identifies the task's thread
 * @param view provides the entries as of the last commit, which other threads read
 */
public record SharedBytes(String name, StoreBytes transactional, Owner owner, TaskView view) implements StoreBytes {

    private <R extends @Nullable Object> R call(Function<StoreBytes, R> operation) {
        return owner.isAnotherThread() ? view.<R>read(name, true, operation).value() : operation.apply(transactional);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        return this.<byte @Nullable []>call(bytes -> bytes.get(key));
    }

    @Override
    public StoreIterator iterate(KeyRange range, boolean forward) {
        return call(bytes -> bytes.iterate(range, forward));
    }

    @Override
    public @Nullable KeyValue<Bytes, byte[]> nearest(KeyRange range, boolean forward) {
        return this.<@Nullable KeyValue<Bytes, byte[]>>call(bytes -> bytes.nearest(range, forward));
    }

    @Override
    public long approximateEntries() {
        return call(StoreBytes::approximateEntries);
    }

    @Override
    public Headers currentHeaders() {
        return call(StoreBytes::currentHeaders);
    }

    @Override
    public long uncommittedBytes() {
        return call(StoreBytes::uncommittedBytes);
    }

    @Override
    public Map<TopicPartition, Long> consumed() {
        return view.consumed();
    }

    @Override
    public StoreMeter meter() {
        return transactional.meter();
    }

    @Override
    public boolean isClosed() {
        return transactional.isClosed();
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        transactional.put(key, value);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value, Header[] headersOfDeletion) {
        transactional.put(key, value, headersOfDeletion);
    }

    @Override
    public void requireWritable() {
        transactional.requireWritable();
    }

    @Override
    public void announceWrites(Supplier<List<Bytes>> keys) {
        transactional.announceWrites(keys);
    }

    @Override
    public void endAnnouncements() {
        transactional.endAnnouncements();
    }

    @Override
    public boolean isInOpenTransaction(Bytes key) {
        return transactional.isInOpenTransaction(key);
    }

    @Override
    public long currentTimestamp() {
        return transactional.currentTimestamp();
    }

    @Override
    public long expiryLimitMs(long timeMs, long storedMs) {
        return transactional.expiryLimitMs(timeMs, storedMs);
    }
}
