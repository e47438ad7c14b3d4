package io.streamwright.log.kafka;

import io.streamwright.log.WriterLoad;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * What topics take: their partitions and the size of their records, looked up once for each topic and then kept.
 *
 * <p>What can be refused is refused before the producer sees it: there it would end the transaction, and a record that is too large
 * beside one that is small would be sent again and again.
 *
 * <p>Thread-safe: looked up twice at worst.
 */
final class TopicLimits {
    private final KafkaTopics topics;
    private final Map<String, Limit> known = new ConcurrentHashMap<>();
    private final AtomicInteger leastMessageBytes = new AtomicInteger(Integer.MAX_VALUE);

    TopicLimits(KafkaTopics topics) {
        this.topics = topics;
    }

    /**
     * Returns what a partition's topic takes; blocks if it was not asked for before.
     *
     * @throws UnknownTopicOrPartitionException if the partition does not exist
     */
    Limit of(TopicPartition partition) {
        Limit limit = known.get(partition.topic());
        if (limit == null || partition.partition() >= limit.partitions()) {
            limit = Limit.of(
                    topics.partitionCount(partition.topic()), topics.settings().effectiveOfTopic(partition.topic()));
            known.put(partition.topic(), limit);
            leastMessageBytes.accumulateAndGet(limit.maxMessageBytes(), Math::min);
        }
        if (partition.partition() >= limit.partitions()) {
            throw new UnknownTopicOrPartitionException("partition " + partition + " does not exist: topic "
                    + partition.topic() + " has " + limit.partitions() + " partitions");
        }
        return limit;
    }

    /** Looks up the topics of a writer, and returns how many partitions it may write; empty if that is not known. */
    OptionalInt partitionsOf(WriterLoad load) {
        try {
            load.changelogs().forEach(topic -> of(new TopicPartition(topic, 0)));
            int partitions = load.changelogs().size();
            for (String topic : load.topics()) {
                partitions += of(new TopicPartition(topic, 0)).partitions();
            }
            return load.hasDynamicTopics() ? OptionalInt.empty() : OptionalInt.of(partitions);
        } catch (UnknownTopicOrPartitionException | InvalidTopicException | AuthorizationException unusable) {
            // The first record for that topic repeats the lookup and reports the failure.
            return OptionalInt.empty();
        }
    }

    /** Returns the lowest {@code max.message.bytes} that any topic had when it was looked up; the highest number there is before that. */
    int leastMessageBytes() {
        return leastMessageBytes.get();
    }

    /** Has the topic looked up anew when it is used next. */
    void forget(String topic) {
        known.remove(topic);
    }

    /**
     * What one topic takes. Immutable.
     *
     * @param partitions how many it has
     * @param maxMessageBytes of a batch that holds a record alone
     */
    record Limit(int partitions, int maxMessageBytes, RecordRules rules) {
        static Limit of(int partitions, Map<String, String> settings) {
            String maxBytes = settings.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
            return new Limit(
                    partitions,
                    maxBytes == null ? Integer.MAX_VALUE : Integer.parseInt(maxBytes),
                    RecordRules.of(settings));
        }

        void check(TopicPartition partition, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
            long bytes = RecordSize.inBatchOfItsOwn(key, value, headers);
            if (bytes > maxMessageBytes) {
                throw new RecordTooLargeException("record for partition " + partition + " takes " + bytes
                        + " bytes in a batch of its own, topic " + partition.topic() + " allows max.message.bytes="
                        + maxMessageBytes + ": make the record smaller, or raise the topic's max.message.bytes");
            }
        }
    }
}
