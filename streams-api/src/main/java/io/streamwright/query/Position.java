package io.streamwright.query;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a store: for each input topic partition, the last offset that the store reflects.
 *
 * <p>Mutable and thread-safe. {@link #withComponent} and {@link #merge} only ever advance offsets.
 */
public class Position {

    private final ConcurrentHashMap<String, ConcurrentHashMap<Integer, Long>> offsets = new ConcurrentHashMap<>();

    private Position() {}

    /** Returns a new position without offsets. */
    public static Position emptyPosition() {
        return new Position();
    }

    /**
     * Returns a position with these offsets.
     *
     * @param map by topic, then partition; null for none
     */
    public static Position fromMap(@Nullable Map<String, ? extends Map<Integer, Long>> map) {
        Position position = new Position();
        if (map != null) {
            map.forEach((topic, partitions) ->
                    partitions.forEach((partition, offset) -> position.withComponent(topic, partition, offset)));
        }
        return position;
    }

    /** Advances a partition to the given offset, unless it is already further ahead. Returns this position. */
    public Position withComponent(String topic, int partition, long offset) {
        offsets.computeIfAbsent(topic, _ -> new ConcurrentHashMap<>()).merge(partition, offset, Math::max);
        return this;
    }

    /** Returns an independent copy. */
    public Position copy() {
        return fromMap(offsets);
    }

    /**
     * Merges another position into this one, keeping the higher offset of each partition.
     *
     * @param other ignored if null
     * @return this position
     */
    public Position merge(@Nullable Position other) {
        if (other != null) {
            other.offsets.forEach((topic, partitions) ->
                    partitions.forEach((partition, offset) -> withComponent(topic, partition, offset)));
        }
        return this;
    }

    /** Returns the topics for which this position has offsets. */
    public Set<String> getTopics() {
        return Collections.unmodifiableSet(offsets.keySet());
    }

    /** Returns the offsets of a topic by partition; empty for an unknown topic. */
    public Map<Integer, Long> getPartitionPositions(String topic) {
        Map<Integer, Long> known = offsets.get(topic);
        return known == null ? Map.of() : Collections.unmodifiableMap(known);
    }

    /** Returns whether this position has no offsets. */
    public boolean isEmpty() {
        return offsets.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Position that && offsets.equals(that.offsets));
    }

    /** Throws {@link UnsupportedOperationException}, because positions are mutable and cannot be hash keys. */
    @Override
    public int hashCode() {
        throw new UnsupportedOperationException("a Position is mutable and cannot be a hash key");
    }

    @Override
    public String toString() {
        return "Position" + offsets;
    }
}
