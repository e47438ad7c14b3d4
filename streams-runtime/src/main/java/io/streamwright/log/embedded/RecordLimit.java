package io.streamwright.log.embedded;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.embedded.batch.BatchBuilder;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A topic's record size limit.
 *
 * @param maxBytes the maximum size of a single-record batch
 */
record RecordLimit(int maxBytes) {
    static final String CONFIG = "max.message.bytes";
    /** Kafka's default {@code max.message.bytes}: 1 MiB plus log overhead. */
    private static final int DEFAULT_MAX_BYTES = 1_048_588;

    /**
     * Reads the limit from a topic's settings.
     *
     * @throws InvalidConfigurationException if the value is not a positive number
     */
    static RecordLimit of(TopicSpec topic) {
        String value = topic.config().get(CONFIG);
        if (value == null) {
            return new RecordLimit(DEFAULT_MAX_BYTES);
        }
        try {
            int bytes = Integer.parseInt(value.trim());
            if (bytes > 0) {
                return new RecordLimit(bytes);
            }
        } catch (NumberFormatException notANumber) {
            throw impossible(topic, value, notANumber);
        }
        throw impossible(topic, value, null);
    }

    private static InvalidConfigurationException impossible(TopicSpec topic, String value, @Nullable Throwable cause) {
        return new InvalidConfigurationException(
                CONFIG + "=" + value + " of topic " + topic.name() + " is not a positive number of bytes", cause);
    }

    /** Checks a record, and returns an upper bound for the size in bytes of a batch with only that record. */
    long checkedSize(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        if (timestamp < 0) {
            throw new IllegalArgumentException(
                    "negative timestamp " + timestamp + " of a record for partition " + partition);
        }
        long bytes = BatchBuilder.sizeOfSingle(key, value, headers);
        if (bytes > maxBytes) {
            throw new RecordTooLargeException("record for partition " + partition + " takes " + bytes
                    + " bytes in a batch of its own, topic " + partition.topic() + " allows " + CONFIG + "=" + maxBytes
                    + ": make the record smaller, or create the topic with a larger " + CONFIG);
        }
        return bytes;
    }
}
