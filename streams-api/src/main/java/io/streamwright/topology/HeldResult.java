package io.streamwright.topology;

import com.google.common.hash.Hashing;
import io.streamwright.processor.api.RecordMetadata;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A result that an operator has held back, as its dead letter shows it. Key and value are the bytes that the operator had
 * stored, so that no serde is called for them.
 *
 * @param id tells it from the other results that the operator holds, also after a rewind
 * @param origin the last input record that contributed to it, if the operator knows that
 * @param replaced present if it is the latest update of a table's row
 */
public record HeldResult(
        byte[] id,
        byte @Nullable [] key,
        byte @Nullable [] value,
        long timestamp,
        Header[] headers,
        Optional<RecordMetadata> origin,
        Optional<OldValue> replaced) {
    /** The value that the operators behind a table have last seen; null if the row is new. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record OldValue(byte @Nullable [] bytes) {}

    public HeldResult(
            byte[] id,
            byte @Nullable [] key,
            byte @Nullable [] value,
            long timestamp,
            Header[] headers,
            Optional<RecordMetadata> origin) {
        this(id, key, value, timestamp, headers, origin, Optional.empty());
    }

    public HeldResult(byte[] id, byte @Nullable [] key, byte @Nullable [] value, long timestamp) {
        this(id, key, value, timestamp, new Header[0], Optional.empty());
    }

    /** Returns a hash that is wide enough to stand for the value in an id. */
    public long valueHash() {
        return value == null
                ? 0
                : Hashing.farmHashFingerprint64().hashBytes(value).asLong();
    }
}
