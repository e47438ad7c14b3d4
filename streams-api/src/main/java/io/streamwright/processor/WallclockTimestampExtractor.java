package io.streamwright.processor;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Uses the current wall-clock time as the timestamp, which gives processing-time semantics.
 *
 * <p>A record that is reprocessed after an abort gets a later timestamp.
 */
public class WallclockTimestampExtractor implements TimestampExtractor {

    /** Creates the extractor. */
    public WallclockTimestampExtractor() {}

    /** Returns the current time. */
    @Override
    public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
        return System.currentTimeMillis();
    }
}
