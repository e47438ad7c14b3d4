package io.streamwright.savepoint;

import static com.google.common.base.Preconditions.checkArgument;

import io.streamwright.log.client.KeyPartitioner;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Says which topics get more partitions, and where the rows go whose place the library cannot know. Immutable.
 *
 * <p>Each rule for a store is checked against the partitions that its rows are in now.
 */
public final class Rescaling {
    final int partitions;
    final Set<String> topics = new TreeSet<>();
    final Set<String> staying = new TreeSet<>();
    final Set<String> accepted = new TreeSet<>();
    final Map<String, UnaryOperator<byte[]>> recordKeys = new TreeMap<>();
    final Map<String, Partitioner> partitioners = new TreeMap<>();

    /** Chooses the partition of a serialized key, as the writers of a topic do. */
    @FunctionalInterface
    public interface Partitioner {
        /** Returns a number from 0 to {@code partitions - 1}. */
        int partition(byte[] key, int partitions);
    }

    private Rescaling(int partitions) {
        this.partitions = partitions;
    }

    /** Gives all input topics this many partitions. Internal topics follow as the topology says. */
    public static Rescaling to(int partitions) {
        checkArgument(partitions > 0, "the number of partitions must be positive, but is %s", partitions);
        return new Rescaling(partitions);
    }

    /** Returns a copy in which only the listed topics grow: inputs, or repartition topics with a number of partitions in the code. */
    public Rescaling onlyTopics(Collection<String> names) {
        return with(copy -> copy.topics.addAll(names));
    }

    /** Returns a copy that says that each row of a store has the key of the records that use it. */
    public Rescaling byKey(String store) {
        return byKey(store, key -> key);
    }

    /**
     * Like {@link #byKey(String)}, for a store with other keys.
     *
     * <p>A key can have one schema id in its store and another in the topic that partitions the store, if the registry has an id for each
     * topic or ids are in headers. Then return the key's bytes as they are in that topic, and give the same function to
     * {@code SavepointEdit.byKey}. With windows, choose a multiple of the present number of partitions. A table that is restored from its
     * source topic gets a changelog in a rescale, so {@code rekey} it afterwards.
     *
     * @param recordKey maps the serialized key of a row, without its window, to that of the records. For the left table of a
     *     foreign-key join, it also gets that key as the subscriptions have it
     */
    public Rescaling byKey(String store, UnaryOperator<byte[]> recordKey) {
        return with(copy -> copy.recordKeys.put(store, recordKey));
    }

    /** Returns a copy in which the rows of a store stay in their partitions, as suits state that belongs to a task. */
    public Rescaling inPlace(String store) {
        return with(copy -> copy.staying.add(store));
    }

    /**
     * Returns a copy for a topic that is not written by Kafka's default partitioner, but by another hash modulo its partitions.
     * Replay its dead letters first, since a replay cannot know their new partitions.
     */
    public Rescaling withPartitioner(String topic, Partitioner partitioner) {
        return with(copy -> copy.partitioners.put(topic, partitioner));
    }

    /** Returns a copy that accepts what a refusal has said, by the name that it gives for {@code --accept}. */
    public Rescaling accepting(String name) {
        return with(copy -> copy.accepted.add(name));
    }

    Partitioner partitionerOf(Set<String> anyOf) {
        return anyOf.stream()
                .filter(partitioners::containsKey)
                .findFirst()
                .map(partitioners::get)
                .orElse(KeyPartitioner::partition);
    }

    private Rescaling with(Consumer<Rescaling> change) {
        var copy = new Rescaling(partitions);
        copy.topics.addAll(topics);
        copy.staying.addAll(staying);
        copy.accepted.addAll(accepted);
        copy.recordKeys.putAll(recordKeys);
        copy.partitioners.putAll(partitioners);
        change.accept(copy);
        return copy;
    }
}
