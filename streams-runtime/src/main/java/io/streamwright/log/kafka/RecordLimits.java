package io.streamwright.log.kafka;

import io.streamwright.log.client.BoundedLookup;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Checks records against topic and producer limits before they reach the producer. Thread-safe.
 *
 * @param boundsWait whether a lookup may wait only briefly, because the caller has other tasks to run
 * @param maxRequestBytes the producer's {@code max.request.size}
 * @param compresses whether batches are compressed, so that only the broker can check the topic's size limit
 */
record RecordLimits(TopicLimits topics, boolean boundsWait, int maxRequestBytes, boolean compresses) {

    static RecordLimits of(TopicLimits topics, boolean boundsWait, Map<String, Object> producer) {
        return new RecordLimits(
                topics, boundsWait, KafkaLogSettings.maxRequestBytes(producer), KafkaLogSettings.compresses(producer));
    }

    /**
     * Returns the size, key and timestamp limits of a partition's topic.
     *
     * @throws UnknownTopicOrPartitionException if the partition does not exist
     */
    TopicLimits.Limit lookUp(TopicPartition partition) {
        try {
            return boundsWait ? topics.withBoundedWait(partition) : topics.of(partition);
        } catch (UnknownTopicOrPartitionException | BoundedLookup.PendingException notDescribed) {
            throw notDescribed;
        } catch (RuntimeException failure) {
            throw KafkaFailures.ofRecords("a record for partition " + partition, failure);
        }
    }

    /**
     * Returns an upper bound for the bytes that a record adds to a batch.
     *
     * @throws RecordTooLargeException if the topic or the producer would refuse the record
     */
    long checkedSize(
            TopicLimits.Limit limit,
            TopicPartition partition,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        long bytes = RecordSize.upperBound(key, value, headers);
        if (!compresses && bytes > limit.maxMessageBytes()) {
            limit.check(partition, key, value, headers);
        }

        if (bytes > maxRequestBytes) {
            throw new RecordTooLargeException("record for partition " + partition + " takes up to " + bytes
                    + " bytes, the producer allows max.request.size=" + maxRequestBytes
                    + ": make the record smaller, or raise producer.max.request.size");
        }
        return bytes - RecordSize.BATCH_HEADER;
    }

    void forget(String topic) {
        topics.forget(topic);
    }
}
