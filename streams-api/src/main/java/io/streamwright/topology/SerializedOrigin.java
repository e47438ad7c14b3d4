package io.streamwright.topology;

import io.streamwright.processor.api.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** The origin of a held result with the bytes of that input record, which Kafka Streams shows to exception handlers. */
public record SerializedOrigin(TopicPartition source, RawInput input) implements RecordMetadata {
    @Override
    public String topic() {
        return source.topic();
    }

    @Override
    public int partition() {
        return source.partition();
    }

    @Override
    public long offset() {
        return input.offset();
    }
}
