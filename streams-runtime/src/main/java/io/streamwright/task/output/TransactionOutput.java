package io.streamwright.task.output;

import io.streamwright.log.RecordRejectedException;
import io.streamwright.transaction.LogCallFailedException;
import java.util.HashMap;
import java.util.Map;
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
 * Writes a task's records into its transaction, distinguishing rejected records from failures of the log.
 *
 * <p>Topic lookups are cached. The log's writer checks a record's size before accepting it: see {@link
 * io.streamwright.log.TransactionalWriter#append}.
 *
 * <p>Confined to the task's thread.
 */
public final class TransactionOutput implements Output {
    private final Map<String, OutputTopic> known = new HashMap<>();
    private final Appending transaction;
    private final Function<String, IntSupplier> partitionCount;
    private @Nullable OutputTopic lastUsed;

    /**
     * Creates an output.
     *
     * @param partitionCount looks up a topic, which may create it, and returns a live view of its partition count;
     *     throws if there is no such topic
     */
    public TransactionOutput(Appending transaction, Function<String, IntSupplier> partitionCount) {
        this.transaction = transaction;
        this.partitionCount = partitionCount;
    }

    @Override
    public @Nullable KafkaException lookUp(String topic) {
        if (known(topic) != null) {
            return null;
        }
        try {
            OutputTopic found = new OutputTopic(topic, partitionCount.apply(topic));
            known.put(topic, found);
            return null;
        } catch (UnknownTopicOrPartitionException | InvalidTopicException refusal) {
            return refusal;
        } catch (KafkaException failure) {
            throw LogCallFailedException.beforeWriting(failure);
        }
    }

    private @Nullable OutputTopic known(String topic) {
        OutputTopic last = lastUsed;
        if (last != null && last.name().equals(topic)) {
            return last;
        }
        OutputTopic found = known.get(topic);
        if (found != null) {
            lastUsed = found;
        }
        return found;
    }

    private OutputTopic required(String topic) {
        OutputTopic found = known(topic);
        if (found == null) {
            throw new IllegalStateException("topic " + topic + " was not looked up");
        }
        return found;
    }

    @Override
    public int partitionCount(String topic) {
        return required(topic).partitionCount();
    }

    @Override
    public @Nullable KafkaException send(
            String topic,
            @Nullable Integer partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        OutputTopic target = known(topic);
        if (target == null) {
            KafkaException unknown = lookUp(topic);
            if (unknown != null) {
                return unknown;
            }
            target = required(topic);
        }
        if (partition != null && !target.hasPartition(partition)) {
            return new InvalidPartitionsException("partition " + partition + " was chosen of topic " + topic
                    + ", which has partitions 0 to " + (target.partitionCount() - 1));
        }
        try {
            transaction.append(
                    partition == null ? target.partitionOf(key) : target.partition(partition),
                    timestamp,
                    key,
                    value,
                    headers);
            return null;
        } catch (LogCallFailedException call) {
            return refusal(topic, call);
        }
    }

    /**
     * Returns the reason for a failed write if only that record was rejected and the transaction can continue: an
     * unknown topic, or an oversized or invalid record. Otherwise rethrows {@code call}.
     */
    private KafkaException refusal(String topic, LogCallFailedException call) {
        if (call.failure() instanceof UnknownTopicOrPartitionException unknown) {
            forget(topic);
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

    /** Evicts a missing topic from the cache, since it may be recreated. */
    private void forget(String topic) {
        known.remove(topic);
        lastUsed = null;
    }

    /** Appends serialized output records to the task's open transaction. */
    public interface Appending {
        void append(
                TopicPartition partition,
                long timestamp,
                byte @Nullable [] key,
                byte @Nullable [] value,
                Header[] headers);
    }
}
