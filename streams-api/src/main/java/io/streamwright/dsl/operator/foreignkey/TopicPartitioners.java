package io.streamwright.dsl.operator.foreignkey;

import io.streamwright.errors.StreamsException;
import io.streamwright.processor.StreamPartitioner;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** The partitioners that route subscriptions and responses to the partitions of their target rows. */
public final class TopicPartitioners {

    private TopicPartitioners() {}

    /**
     * Returns the partitioner of subscriptions.
     *
     * @param given how the right table's topic is partitioned; null: by the hash of the serialized key
     */
    public static <KO extends @Nullable Object> @Nullable StreamPartitioner<KO, Subscription> ofSubscriptions(
            @Nullable StreamPartitioner<KO, Void> given) {
        return given == null ? null : new ByKey<>(given);
    }

    /**
     * Returns the partitioner of responses.
     *
     * @param given the left table's partitioner; null to use the partition that the subscription came from
     */
    public static <K extends @Nullable Object> StreamPartitioner<K, SubscriptionResponse<?>> ofResponses(
            @Nullable StreamPartitioner<K, Void> given) {
        return given == null ? (_, _, response, _) -> origin(response) : new ByKey<>(given);
    }

    private static Optional<Set<Integer>> origin(SubscriptionResponse<?> response) {
        return Optional.ofNullable(response.partition()).map(Set::of);
    }

    /**
     * Calls the user's partitioner, which must be thread-safe, with the key and a null value. A null key is no row's: a
     * left join sends it for a row that is deleted or has no foreign key, and any partition can respond to that.
     */
    private record ByKey<K extends @Nullable Object, V extends @Nullable Object>(StreamPartitioner<K, Void> given)
            implements StreamPartitioner<K, V> {

        @Override
        @Deprecated
        @SuppressWarnings("NullAway") // the partitioner's value type is Void
        public Optional<Set<Integer>> partitions(String topic, K key, V value, int numPartitions) {
            return key == null ? Optional.empty() : single(topic, given.partitions(topic, key, null, numPartitions));
        }

        @Override
        @SuppressWarnings("NullAway") // as above
        public Optional<Set<Integer>> partitions(String topic, K key, V value, Headers headers, int numPartitions) {
            return key == null
                    ? Optional.empty()
                    : single(topic, given.partitions(topic, key, null, headers, numPartitions));
        }

        /** Rejects anything but a single partition, since a row lives in exactly one. */
        private Optional<Set<Integer>> single(String topic, Optional<Set<Integer>> chosen) {
            if (chosen.isPresent() && chosen.get().size() != 1) {
                throw new StreamsException("the partitioner of a foreign-key join, "
                        + given.getClass().getName() + ", returned the partitions " + chosen.get() + " of topic "
                        + topic + " for a key: it has to return exactly one, that of the key's row");
            }
            return chosen;
        }
    }
}
