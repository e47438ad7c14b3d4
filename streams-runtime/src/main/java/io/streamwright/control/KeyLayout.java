package io.streamwright.control;

import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Sets;
import io.streamwright.topology.RowKind;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * The format and placement of a store's keys. A task that looked up a key of another layout would take a valid row for deleted.
 *
 * @param type the name of Kafka's serde, or {@value #OTHER_SERDE} and the class of another serializer; empty if the record does not tell
 * @param windowBytes the length of the window that the store adds to a key
 * @param placedBy the topics that have each key in the same partition as the store, and {@value #HASH} if the default partitioner has
 */
public record KeyLayout(String type, int windowBytes, int partitions, Set<String> placedBy) {
    private static final String HASH = "#";
    private static final String OTHER_SERDE = "*";

    public KeyLayout {
        placedBy = ImmutableSortedSet.copyOf(placedBy);
    }

    public static KeyLayout of(StateDescription store) {
        Optional<Partitioning> rows = store.partitioning();
        Set<String> topics =
                rows.map(Partitioning::keyedBy).orElse(store.inputs().keySet());
        boolean isHashed = !store.sources().containsAll(topics)
                && rows.filter(known -> known.owner() == Partitioning.Owner.KEY && known.windowBytes() == 0)
                        .isPresent();
        String type = store.serdes().type(RecordedSerdes.keyField(RowKind.TABLE, ""));
        return new KeyLayout(
                type.isEmpty() && store.serdes().accepted().isPresent()
                        ? OTHER_SERDE + store.serdes().keySerializer()
                        : type,
                rows.map(known -> known.kind().windowBytes()).orElse(0),
                store.inputs().values().stream().reduce(0, Math::max),
                isHashed ? Sets.union(topics, Set.of(HASH)) : topics);
    }

    public KeyLayout withTypeOf(KeyLayout other) {
        return new KeyLayout(other.type, windowBytes, partitions, placedBy);
    }

    /** Returns false if the serializers are known to differ. One can then take the other's bytes for another key, and still write them again. */
    public boolean mayHaveSerdeOf(KeyLayout other) {
        return type.equals(other.type) || isSerdeUnknown() || other.isSerdeUnknown();
    }

    private boolean isSerdeUnknown() {
        return type.isEmpty() || type.equals(OTHER_SERDE);
    }

    /**
     * Returns whether a store of this layout can look up the keys of another. Any other serde is tried on each key. Kafka's serdes cannot be,
     * since they take nearly any bytes for a key.
     */
    public boolean takesKeysOf(KeyLayout other) {
        boolean isKafkas = !type.isEmpty() && !type.startsWith(OTHER_SERDE);
        return (!isKafkas || type.equals(other.type) || other.type.isEmpty())
                && windowBytes == other.windowBytes
                && partitions == other.partitions
                && !Collections.disjoint(placedBy, other.placedBy);
    }
}
