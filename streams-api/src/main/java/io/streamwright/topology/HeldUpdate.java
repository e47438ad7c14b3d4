package io.streamwright.topology;

import io.streamwright.kstream.Window;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.state.VersionedKeyValueStore;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A table's update, in serialized form, that is forwarded later than it was written.
 *
 * @param window the key's window, if it has one: a serialized key does not hold the window's end
 * @param headers a copy of those of the record that has caused it; null if it has none
 */
public record HeldUpdate<K, V>(
        StoredRow<K, V> before,
        StoredRow<K, V> after,
        @Nullable Window window,
        long timestamp,
        @Nullable Headers headers,
        @Nullable RecordMetadata origin) {

    public HeldUpdate<K, V> withRows(StoredRow<K, V> otherBefore, StoredRow<K, V> otherAfter) {
        return new HeldUpdate<>(otherBefore, otherAfter, window, timestamp, headers, origin);
    }

    /** Returns false for an out-of-order update of a versioned table. */
    public boolean isLatest() {
        return after.validToMs() == VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
    }
}
