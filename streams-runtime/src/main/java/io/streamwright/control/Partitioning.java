package io.streamwright.control;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.topology.RowKind;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The part of a {@link StateDescription} with which a tool can move a store to other partitions, without the topology.
 *
 * @param sizedBy for each input of its tasks, the source topics and explicitly sized topics whose highest partition count it has
 * @param keyedBy the inputs whose records reach the store
 * @param windowBytes how many bytes at the end of a row's key are windows that the partitioner has not seen
 * @param windowedInputs the same for the keys of those inputs in {@code keyedBy} that have such windows; empty if they are not on record
 * @param subscribers for the subscriptions of a foreign-key join, a store of the left table. For a combined topic, the store of
 *     its aggregation. Otherwise empty
 * @param laterStores for calls and delayed records, the stores that their results reach without a repartition
 * @param retentionMs of a window or session store
 * @param isDeclared false if the kind is coarse, and {@code RecordedKinds} must complete it
 */
public record Partitioning(
        RowKind kind,
        Owner owner,
        ImmutableSetMultimap<String, String> sizedBy,
        Set<String> keyedBy,
        int windowBytes,
        Map<String, Integer> windowedInputs,
        String subscribers,
        Set<String> laterStores,
        long retentionMs,
        boolean isDeclared) {

    public Partitioning {
        keyedBy = ImmutableSortedSet.copyOf(keyedBy);
        windowedInputs = ImmutableSortedMap.copyOf(windowedInputs);
        laterStores = ImmutableSortedSet.copyOf(laterStores);
    }

    /** Says what a row belongs to. The names of the constants are stored. */
    public enum Owner {
        /** The key of the records that made it. */
        KEY,
        /** All keys of its partition. */
        PARTITION,
        /** Only the user knows, whose processor or partitioner decides. */
        UNKNOWN
    }

    /** Returns the partition that the default partitioner chooses for a key without its windows. */
    public static int partitionOf(byte[] key, int windowBytes, int partitions) {
        return KeyPartitioner.partition(withoutWindow(key, windowBytes), partitions);
    }

    public static byte[] withoutWindow(byte[] key, int windowBytes) {
        return windowBytes == 0 ? key : Arrays.copyOf(key, Math.max(0, key.length - windowBytes));
    }

    /**
     * Returns how many bytes at the end of an input's keys are windows that the partitioner has not seen; 0 if its keys reach no store.
     * If only the keys of the stores are on record, the shortest of those count, since later stores may add windows.
     */
    public static int windowBytesOf(String input, Collection<StateDescription> stores) {
        return stores.stream()
                .filter(store -> !store.isOrphaned())
                .flatMap(store -> store.partitioning().stream())
                .filter(rows -> rows.keyedBy.contains(input))
                .mapToInt(rows -> rows.windowedInputs.getOrDefault(input, rows.windowBytes))
                .min()
                .orElse(0);
    }

    Partitioning renamed(UnaryOperator<String> newName) {
        ImmutableSetMultimap.Builder<String, String> sizes = ImmutableSetMultimap.builder();
        sizedBy.forEach((topic, size) -> sizes.put(newName.apply(topic), newName.apply(size)));
        return new Partitioning(
                kind,
                owner,
                sizes.build(),
                keyedBy.stream().map(newName).collect(Collectors.toSet()),
                windowBytes,
                StateDescription.withNewNames(windowedInputs, newName),
                subscribers,
                laterStores,
                retentionMs,
                isDeclared);
    }
}
