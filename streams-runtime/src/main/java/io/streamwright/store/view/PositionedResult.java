package io.streamwright.store.view;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A query result with the input position that it reflects.
 *
 * @param consumed for each input partition of the task, the first offset not reflected in the result
 */
public record PositionedResult<R extends @Nullable Object>(R value, Map<TopicPartition, Long> consumed) {
    public PositionedResult {
        consumed = Map.copyOf(consumed);
    }
}
