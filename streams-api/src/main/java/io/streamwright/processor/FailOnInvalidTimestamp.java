package io.streamwright.processor;

import io.streamwright.errors.StreamsException;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/** The default extractor, which uses the record's own timestamp and fails the task if it is negative. */
public class FailOnInvalidTimestamp extends ExtractRecordMetadataTimestamp {

    /** Creates the extractor. */
    public FailOnInvalidTimestamp() {}

    /** Always throws a {@link StreamsException}. */
    @Override
    public long onInvalidTimestamp(ConsumerRecord<Object, Object> record, long recordTimestamp, long partitionTime) {
        throw new StreamsException("record without a valid timestamp: " + place(record) + ", timestamp "
                + recordTimestamp + "; if such records are meant to be read, set default.timestamp.extractor to "
                + LogAndSkipOnInvalidTimestamp.class.getSimpleName() + ", "
                + UsePartitionTimeOnInvalidTimestamp.class.getSimpleName() + " or an extractor of your own");
    }
}
