package io.streamwright.log.embedded;

import io.streamwright.log.embedded.batch.BatchBuilder;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.read.PublishedTopics;
import io.streamwright.log.embedded.storage.PartitionKey;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a writer's unsent records for one partition, and tracks its next sequence number there. Confined to the
 * writer's thread.
 */
final class PartitionBuffer {
    /** The size at which a batch is sent; the commit sends any remainder. */
    private static final int BATCH_BYTES = 64 << 10;

    private final TopicPartition partition;
    private final PartitionKey key;
    private final RecordLimit limit;
    private final int fullBytes;
    private final BatchBuilder builder = new BatchBuilder();
    private int nextSequence;

    PartitionBuffer(TopicPartition partition, PartitionKey key, RecordLimit limit) {
        this.partition = partition;
        this.key = key;
        this.limit = limit;
        this.fullBytes = Math.min(BATCH_BYTES, limit.maxBytes());
    }

    /** Returns whether the topic's {@code max.message.bytes} has changed since this buffer was created. */
    boolean isStale(PublishedTopics topics) {
        return topics.find(partition.topic())
                .map(topic -> topic.views().getFirst().key().topicId() == key.topicId()
                        && !RecordLimit.of(topic.spec()).equals(limit))
                .orElse(false);
    }

    PartitionKey key() {
        return key;
    }

    /** Returns whether the batch must be sent before a record of this size is added. */
    boolean isFullFor(long recordBytes) {
        return !builder.isEmpty() && builder.sizeBytes() + recordBytes > fullBytes;
    }

    /**
     * Returns an upper bound for the size in bytes of a batch with only this record, to be passed to {@link
     * #isFullFor}.
     *
     * @throws org.apache.kafka.common.errors.RecordTooLargeException if that size exceeds the topic's {@code
     *     max.message.bytes}
     */
    long checkedSize(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        return limit.checkedSize(partition, timestamp, key, value, headers);
    }

    void add(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        builder.add(timestamp, key, value, headers);
    }

    boolean isEmpty() {
        return builder.isEmpty();
    }

    /** Returns the buffered records as a batch that starts at the next sequence number, and empties the buffer. */
    RecordBatch seal(ProducerIdentity producer) {
        int baseSequence = nextSequence;
        // Sequence numbers wrap around to 0.
        nextSequence = (nextSequence + builder.count()) & Integer.MAX_VALUE;
        return builder.seal(producer.producerId(), producer.epoch(), baseSequence);
    }

    /** Drops the buffered records and resets the sequence number to 0, for a new transaction. */
    void reset() {
        builder.clear();
        nextSequence = 0;
    }
}
