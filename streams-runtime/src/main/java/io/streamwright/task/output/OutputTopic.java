package io.streamwright.task.output;

import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.log.client.RecordRejectedException;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Appends records to the partitions of one topic.
 *
 * <p>Confined to the task's thread.
 */
final class OutputTopic implements Output.Topic {
    private static final int RECORDS_BEFORE_NEXT_PARTITION = 256;

    private final String name;
    private final OutputPartitioner.Rule rule;
    private final TransactionOutput.Appending transaction;
    private final Function<String, IntSupplier> lookup;
    private final Consumer<OutputTopic> onFound;

    /** Null while the topic is not known to exist. */
    private @Nullable IntSupplier partitionCount;

    private TopicPartition[] partitions = {};
    private int recordsWithoutKey;

    OutputTopic(
            String name,
            OutputPartitioner.Rule rule,
            TransactionOutput.Appending transaction,
            Function<String, IntSupplier> lookup,
            Consumer<OutputTopic> onFound) {
        this.name = name;
        this.rule = rule;
        this.transaction = transaction;
        this.lookup = lookup;
        this.onFound = onFound;
    }

    @Override
    public @Nullable KafkaException lookUp() {
        try {
            if (partitionCount == null) {
                partitionCount = lookup.apply(name);
                onFound.accept(this);
            }
            return null;
        } catch (UnknownTopicOrPartitionException | InvalidTopicException refusal) {
            return refusal;
        } catch (KafkaException failure) {
            throw LogCallFailedException.beforeWriting(failure);
        }
    }

    @Override
    public int partitionCount() {
        int count = Objects.requireNonNull(partitionCount, "the topic was not looked up")
                .getAsInt();
        if (count > partitions.length) {
            partitions = new TopicPartition[count];
            Arrays.setAll(partitions, partition -> new TopicPartition(name, partition));
        }
        return count;
    }

    @Override
    public @Nullable KafkaException send(
            @Nullable Integer partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        KafkaException unknown = partitionCount == null ? lookUp() : null;
        if (unknown != null) {
            return unknown;
        }
        int count = partitionCount();
        int chosen = partition != null ? partition : choose(key, value, count);
        if (chosen < 0 || chosen >= count) {
            return new InvalidPartitionsException("partition " + chosen + " was chosen of topic " + name
                    + ", which has partitions 0 to " + (count - 1));
        }
        try {
            transaction.append(partitions[chosen], timestamp, key, value, headers);
            return null;
        } catch (LogCallFailedException call) {
            return refusal(call);
        }
    }

    private int choose(byte @Nullable [] key, byte @Nullable [] value, int count) {
        int chosen = rule.partition(key, value, count);
        return chosen == OutputPartitioner.ANY ? nextWithoutKey(count) : chosen;
    }

    /**
     * Returns the reason for a failed write if only that record was rejected and the transaction can continue: an
     * unknown topic, or an oversized or invalid record. Otherwise rethrows {@code call}.
     */
    private KafkaException refusal(LogCallFailedException call) {
        if (call.failure() instanceof UnknownTopicOrPartitionException unknown) {
            partitionCount = null; // it may be recreated
            return unknown;
        }
        if (call.failure() instanceof RecordTooLargeException tooLarge) {
            return tooLarge;
        }
        if (call.failure() instanceof RecordRejectedException rejected) {
            return rejected.reason();
        }
        throw call;
    }

    /**
     * Returns the partition, out of {@code count}, for the next record without a key. Such records go to one partition
     * for a while and then to the next, so that batches fill.
     */
    private int nextWithoutKey(int count) {
        return ((recordsWithoutKey++ & Integer.MAX_VALUE) / RECORDS_BEFORE_NEXT_PARTITION) % count;
    }
}
