package io.streamwright.processor;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Extracts the event time from an input record. Tasks share one that the topology names, so that must be thread-safe. */
@FunctionalInterface
public interface TimestampExtractor {

    /**
     * Returns the record's event time.
     *
     * @param record the record, deserialized
     * @param partitionTime the highest timestamp extracted from the partition so far; -1 if there is none
     * @return milliseconds since the epoch; a negative number drops the record, which is logged and counted
     * @throws RuntimeException to pass the record to {@code processing.exception.handler}
     */
    long extract(ConsumerRecord<Object, Object> record, long partitionTime);
}
