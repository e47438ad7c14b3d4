package io.streamwright.topology;

import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import java.util.Optional;

/**
 * A processor context that can forward a delayed result with the metadata of the input record that caused it.
 *
 * <p>Used only on the task's worker thread.
 */
public interface OriginContext {

    /**
     * Forwards a record to all children, which see {@code origin} as its record metadata.
     *
     * @param origin empty if the record does not derive from an input record
     */
    <K, V> void forward(Record<K, V> record, Optional<RecordMetadata> origin);
}
