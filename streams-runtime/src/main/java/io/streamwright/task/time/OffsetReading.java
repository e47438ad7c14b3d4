package io.streamwright.task.time;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The offsets from which one {@link UpstreamSample} is computed.
 *
 * @param timeMs when they were read, by a monotonic clock
 * @param wallClockMs when they were read, since the epoch
 * @param positions the committed offset of each partition, or its start offset if none is committed
 * @param readers by repartition topic, the summary of its positions
 */
record OffsetReading(
        long timeMs,
        long wallClockMs,
        Map<TopicPartition, OffsetAndMetadata> positions,
        Map<TopicPartition, Long> endOffsets,
        Map<String, ReaderState> readers) {

    OffsetAndMetadata position(TopicPartition partition) {
        return Objects.requireNonNull(positions.get(partition));
    }

    long endOffset(TopicPartition partition) {
        return Objects.requireNonNull(endOffsets.get(partition));
    }

    long lag(TopicPartition partition) {
        return Math.max(0, endOffset(partition) - position(partition).offset());
    }
}
