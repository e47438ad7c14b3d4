package io.streamwright.task.output;

import io.streamwright.log.client.OutputPartitioner;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes a task's records into its transaction, distinguishing rejected records from failures of the log.
 *
 * <p>Only topics that were found are cached, since records can name any number of others.
 * The log's writer checks a record's size before accepting it: see {@link
 * io.streamwright.log.client.TransactionalWriter#append}.
 *
 * <p>Confined to the task's thread.
 */
public final class TransactionOutput implements Output {
    private final Map<String, OutputTopic> known = new HashMap<>();
    private final Appending transaction;
    private final Function<String, IntSupplier> partitionCount;
    private final OutputPartitioner partitioner;

    /**
     * Creates an output.
     *
     * @param partitionCount looks up a topic, which may create it, and returns a live view of its partition count;
     *     throws if there is no such topic
     */
    public TransactionOutput(
            Appending transaction, Function<String, IntSupplier> partitionCount, OutputPartitioner partitioner) {
        this.partitioner = partitioner;
        this.transaction = transaction;
        this.partitionCount = partitionCount;
    }

    @Override
    public Topic topic(String name) {
        OutputTopic topic = known.get(name);
        return topic != null
                ? topic
                : new OutputTopic(
                        name, partitioner.ruleFor(name), transaction, partitionCount, found -> known.put(name, found));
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
