package io.streamwright.topology;

import io.streamwright.processor.api.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/** The place of an input record. */
public record SourceRecord(TopicPartition source, long offset) implements RecordMetadata {
    @Override
    public String topic() {
        return source.topic();
    }

    @Override
    public int partition() {
        return source.partition();
    }
}
