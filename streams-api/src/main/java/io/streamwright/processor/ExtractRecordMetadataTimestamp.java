package io.streamwright.processor;

import org.apache.kafka.clients.consumer.ConsumerRecord;

/** Extracts the record's own timestamp. Subclasses handle negative timestamps. */
abstract class ExtractRecordMetadataTimestamp implements TimestampExtractor {

    @Override
    public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
        long timestamp = record.timestamp();
        return timestamp >= 0 ? timestamp : onInvalidTimestamp(record, timestamp, partitionTime);
    }

    /**
     * Returns the timestamp to use for a record whose own timestamp is negative.
     *
     * @param record the record
     * @param recordTimestamp its timestamp
     * @param partitionTime the highest timestamp extracted from the partition so far; -1 if there is none
     * @return milliseconds since the epoch; a negative number drops the record
     */
    public abstract long onInvalidTimestamp(
            ConsumerRecord<Object, Object> record, long recordTimestamp, long partitionTime);

    /** Formats the record's topic, partition and offset for messages. */
    static String place(ConsumerRecord<Object, Object> record) {
        return "topic " + record.topic() + ", partition " + record.partition() + ", offset " + record.offset();
    }
}
