package io.streamwright.task.output;

import com.google.common.base.Suppliers;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.transaction.LogCallFailedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Sends the output of a shadow's tasks to its copies, until it is live. Thread-safe.
 *
 * <p>It lies below {@link Output}, so it covers every record of a task, whichever code has chosen the topic. Serializers,
 * partitioners and handlers lie above it, and see only the declared names.
 *
 * @param internalTopics the only topics that are written under their own names. A prefix would not do, since an output may have it
 * @param readCopies those that the topology reads. Once it is live, each is written beside its output
 * @param isLive becomes true during a cut, in which no task writes
 */
public record Redirection(
        Set<String> internalTopics, Set<String> readCopies, ShadowTopics names, BooleanSupplier isLive) {
    public Redirection {
        internalTopics = Set.copyOf(internalTopics);
        readCopies = Set.copyOf(readCopies);
    }

    private String whileShadow(String topic) {
        return internalTopics.contains(topic) ? topic : names.copyOf(topic);
    }

    /** Adapts the lookup of partition counts. A real output is looked up only when it is written. */
    public Function<String, IntSupplier> before(Function<String, IntSupplier> lookup) {
        return topic -> {
            if (readCopies.contains(whileShadow(topic))) {
                return lookup.apply(whileShadow(topic));
            }
            if (isLive.getAsBoolean()) {
                return lookup.apply(topic);
            }
            IntSupplier ofCopy = lookup.apply(whileShadow(topic));
            Supplier<IntSupplier> ofOutput = Suppliers.memoize(() -> {
                try {
                    return lookup.apply(topic);
                } catch (KafkaException failure) {
                    throw LogCallFailedException.beforeWriting(failure);
                }
            });
            return () -> (isLive.getAsBoolean() ? ofOutput.get() : ofCopy).getAsInt();
        };
    }

    /** Returns a view of one task's transaction that takes the declared names. */
    public TransactionOutput.Appending before(TransactionOutput.Appending transaction) {
        Map<TopicPartition, Destinations> known = new HashMap<>();
        Function<TopicPartition, Destinations> find = this::destinationsOf;
        return (partition, timestamp, key, value, headers) -> {
            Destinations both = known.computeIfAbsent(partition, find);
            for (TopicPartition destination : isLive.getAsBoolean() ? both.ofLive : both.ofShadow) {
                transaction.append(destination, timestamp, key, value, headers);
            }
        };
    }

    private Destinations destinationsOf(TopicPartition given) {
        var copy = new TopicPartition(whileShadow(given.topic()), given.partition());
        return new Destinations(
                List.of(copy), readCopies.contains(copy.topic()) ? List.of(given, copy) : List.of(given));
    }

    private record Destinations(List<TopicPartition> ofShadow, List<TopicPartition> ofLive) {}
}
