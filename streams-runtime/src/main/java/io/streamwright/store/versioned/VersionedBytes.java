package io.streamwright.store.versioned;

import io.streamwright.KeyValue;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.VersionedBytesStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecord;
import io.streamwright.state.composite.StoreAdapter;
import io.streamwright.store.committed.ValueLayout;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The bytes store that {@code get()} of a built-in versioned store supplier returns, so that users can call it in their
 * tests. Returned values are prefixed with their timestamp. Range scans and writes without a timestamp are unsupported.
 *
 * <p>Confined to the task's thread.
 */
public final class VersionedBytes extends StoreAdapter<VersionedKeyValueStore<Bytes, byte[]>>
        implements VersionedBytesStore {

    /** Wraps a store that is not open yet. */
    public VersionedBytes(VersionedKeyValueStore<Bytes, byte[]> store) {
        super(store);
    }

    @Override
    public long put(Bytes key, byte @Nullable [] value, long timestamp) {
        return store.put(key, value, timestamp);
    }

    @Override
    public byte @Nullable [] get(Bytes key, long asOfTimestamp) {
        return bytes(store.get(key, asOfTimestamp));
    }

    @Override
    public byte @Nullable [] delete(Bytes key, long timestamp) {
        return bytes(store.delete(key, timestamp));
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        return bytes(store.get(key));
    }

    private static byte @Nullable [] bytes(@Nullable VersionedRecord<byte[]> record) {
        return record == null ? null : ValueLayout.withTimestamp(record.value(), record.timestamp());
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        throw needsTime("put(key, value, timestamp)");
    }

    @Override
    public byte @Nullable [] putIfAbsent(Bytes key, byte @Nullable [] value) {
        throw needsTime("put(key, value, timestamp)");
    }

    @Override
    public void putAll(List<KeyValue<Bytes, byte[]>> entries) {
        throw needsTime("put(key, value, timestamp)");
    }

    @Override
    public byte @Nullable [] delete(Bytes key) {
        throw needsTime("delete(key, timestamp)");
    }

    private UnsupportedOperationException needsTime(String instead) {
        return new UnsupportedOperationException("store " + name() + " is versioned: call " + instead);
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> range(@Nullable Bytes from, @Nullable Bytes to) {
        throw noRanges();
    }

    @Override
    public KeyValueIterator<Bytes, byte[]> all() {
        throw noRanges();
    }

    @Override
    public long approximateNumEntries() {
        throw noRanges();
    }

    private UnsupportedOperationException noRanges() {
        return new UnsupportedOperationException(
                "store " + name() + " is versioned: it finds versions of one key, not ranges of keys");
    }

    @Override
    public void commit(Map<TopicPartition, Long> changelogOffsets) {
        store.commit(changelogOffsets);
    }

    @Deprecated
    @Override
    public void flush() {
        store.flush();
    }
}
