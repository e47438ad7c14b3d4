package io.streamwright.log.kafka;

import com.google.common.collect.Sets;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Clock;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Caches each topic's partition count and record limits.
 *
 * <p>They allow rejecting a record before it reaches the producer, where it would fail the transaction. An oversized
 * record batched with a small one would even be resent indefinitely.
 *
 * <p>Thread-safe: a race at worst repeats a lookup.
 */
final class TopicLimits {
    private final KafkaTopics topics;
    private final Map<String, Limit> known = new ConcurrentHashMap<>();
    private final Map<String, Limit> outdated = new ConcurrentHashMap<>();
    private final BoundedLookup<String, Limit> bounded;
    private final AtomicInteger leastMessageBytes = new AtomicInteger(Integer.MAX_VALUE);

    TopicLimits(KafkaTopics topics, Executor blockingCalls, Clock clock) {
        this.topics = topics;
        this.bounded = new BoundedLookup<>(blockingCalls, clock, this::load);
    }

    /**
     * Returns the limits of a partition's topic, blocking on a cache miss.
     *
     * @throws UnknownTopicOrPartitionException if the partition does not exist
     */
    Limit of(TopicPartition partition) {
        return cached(partition, this::load);
    }

    /**
     * As {@link #of}, for a worker. While the brokers do not respond, it returns the topic's former limits.
     *
     * @throws BoundedLookup.PendingException if there are none
     */
    Limit withBoundedWait(TopicPartition partition) {
        try {
            return cached(partition, bounded::get);
        } catch (BoundedLookup.PendingException pending) {
            Limit former = outdated.get(partition.topic());
            if (former == null || partition.partition() >= former.partitions()) {
                throw pending;
            }
            return former;
        }
    }

    private Limit cached(TopicPartition partition, Function<String, Limit> onMiss) {
        Limit limit = known.get(partition.topic());
        if (limit == null || partition.partition() >= limit.partitions()) {
            limit = onMiss.apply(partition.topic());
        }
        if (partition.partition() >= limit.partitions()) {
            throw new UnknownTopicOrPartitionException("partition " + partition + " does not exist: topic "
                    + partition.topic() + " has " + limit.partitions() + " partitions");
        }
        return limit;
    }

    private Limit load(String topic) {
        return keep(
                topic,
                Limit.of(
                        topics.partitionCount(topic),
                        topics.effectiveConfig(topic).orElse(Map.of())));
    }

    /** Loads the limits that are not cached together. A topic that fails is left to {@link #load}. */
    private void loadAll(Set<String> wanted) {
        Set<String> missing = Sets.difference(wanted, known.keySet()).immutableCopy();
        if (!missing.isEmpty()) {
            topics.settings()
                    .effectiveOfTopics(missing)
                    .forEach((topic, settings) ->
                            keep(topic.name(), Limit.of(topic.partitions().size(), settings)));
        }
    }

    private Limit keep(String topic, Limit limit) {
        Limit former = known.put(topic, limit);
        if (former != null) {
            former.isOutdated.set(true);
        }
        leastMessageBytes.accumulateAndGet(limit.maxMessageBytes(), Math::min);
        return limit;
    }

    /**
     * Returns how many partitions a task's producer may write to; empty if that is not known. Also caches the limits of
     * their topics.
     *
     * @param load names the changelogs and other topics that the producer writes
     */
    OptionalInt partitionsOf(WriterLoad load) {
        loadAll(Sets.union(load.changelogs(), load.topics()));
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

    /** Returns the lowest {@code max.message.bytes} seen so far; initially {@link Integer#MAX_VALUE}. */
    int leastMessageBytes() {
        return leastMessageBytes.get();
    }

    /** Invalidates the topic's cached limits. */
    void forget(String topic) {
        known.computeIfPresent(topic, (_, limit) -> {
            limit.isOutdated.set(true);
            outdated.put(topic, limit);
            return null;
        });
    }

    /**
     * The limits of one topic.
     *
     * @param maxMessageBytes the maximum size of a single-record batch
     * @param isOutdated set when the cache drops or replaces these limits
     */
    record Limit(int partitions, int maxMessageBytes, RecordRules rules, AtomicBoolean isOutdated) {
        static Limit of(int partitions, Map<String, String> settings) {
            String maxBytes = settings.get(TopicConfig.MAX_MESSAGE_BYTES_CONFIG);
            return new Limit(
                    partitions,
                    maxBytes == null ? Integer.MAX_VALUE : Integer.parseInt(maxBytes),
                    RecordRules.of(settings),
                    new AtomicBoolean());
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
