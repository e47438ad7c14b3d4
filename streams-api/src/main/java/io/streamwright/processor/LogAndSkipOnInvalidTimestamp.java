package io.streamwright.processor;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Extracts the record's own timestamp, and drops the record with a warning if it is negative. */
public class LogAndSkipOnInvalidTimestamp extends ExtractRecordMetadataTimestamp {

    private static final Logger log = LoggerFactory.getLogger(LogAndSkipOnInvalidTimestamp.class);

    /** Creates the extractor. */
    public LogAndSkipOnInvalidTimestamp() {}

    /** Returns the negative timestamp, which drops the record. */
    @Override
    public long onInvalidTimestamp(ConsumerRecord<Object, Object> record, long recordTimestamp, long partitionTime) {
        log.warn("record without a valid timestamp is skipped: {}, timestamp {}", place(record), recordTimestamp);
        return recordTimestamp;
    }
}
