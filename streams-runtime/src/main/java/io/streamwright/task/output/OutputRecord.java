package io.streamwright.task.output;

import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A serialized output record, with the arguments of {@link OutputTopic#send}. */
public record OutputRecord(
        String topic,
        @Nullable Integer partition,
        long timestamp,
        byte @Nullable [] key,
        byte @Nullable [] value,
        Header[] headers) {}
