package io.streamwright.kstream;

import io.streamwright.processor.StreamPartitioner;
import org.jspecify.annotations.Nullable;

/**
 * The partitioners and name of a foreign-key join (KIP-775). The name prefixes those of the two internal topics, the
 * subscription store and all nodes. Immutable.
 *
 * <p>The partitioners must match those used to write the tables' topics. They receive a key that is never null and a
 * null value, and must return exactly one partition, or empty to partition by the hash of the serialized key.
 *
 * <p>With other exception handlers than the defaults, a foreign-key join cannot rely on a subscription being answered.
 * A row that changes while a response is underway then subscribes again, and the repeated result is left out. It can
 * still appear after a restart, under a large backlog, or if a serde writes other bytes for the same value.
 *
 * @param <K> the keys of the left table
 * @param <KO> the keys of the right table: the foreign keys
 */
public class TableJoined<K extends @Nullable Object, KO extends @Nullable Object>
        implements NamedOperation<TableJoined<K, KO>> {

    /**
     * The partitioner of the left table's topic, which routes the foreign-key join's subscription responses; null sends
     * each to the partition that the left update came from.
     */
    protected final @Nullable StreamPartitioner<K, Void> partitioner;

    /** The partitioner of the right table's topic; null partitions by the hash of the serialized key. */
    protected final @Nullable StreamPartitioner<KO, Void> otherPartitioner;

    /** The join's name; null to have one generated. */
    protected final @Nullable String name;

    private TableJoined(
            @Nullable StreamPartitioner<K, Void> partitioner,
            @Nullable StreamPartitioner<KO, Void> otherPartitioner,
            @Nullable String name) {
        this.partitioner = partitioner;
        this.otherPartitioner = otherPartitioner;
        this.name = name;
    }

    /** Creates a copy of the given options. */
    protected TableJoined(TableJoined<K, KO> tableJoined) {
        this(tableJoined.partitioner, tableJoined.otherPartitioner, tableJoined.name);
    }

    /**
     * Creates foreign-key join options with the partitioners that the two tables' topics were written with.
     *
     * @param partitioner for the left table; null sends each subscription response to the partition that the left
     *     update came from
     * @param otherPartitioner for the right table; null partitions by the hash of the serialized key
     */
    public static <K extends @Nullable Object, KO extends @Nullable Object> TableJoined<K, KO> with(
            @Nullable StreamPartitioner<K, Void> partitioner, @Nullable StreamPartitioner<KO, Void> otherPartitioner) {
        return new TableJoined<>(partitioner, otherPartitioner, null);
    }

    /**
     * Creates foreign-key join options with the given name, which prefixes the join's topics, subscription store and
     * nodes; null to generate one.
     */
    public static <K extends @Nullable Object, KO extends @Nullable Object> TableJoined<K, KO> as(
            @Nullable String name) {
        return new TableJoined<>(null, null, name);
    }

    /**
     * Returns a copy with the given partitioner of the left table, which routes the foreign-key join's subscription
     * responses; null sends each to the partition that the left update came from.
     */
    public TableJoined<K, KO> withPartitioner(@Nullable StreamPartitioner<K, Void> partitioner) {
        return new TableJoined<>(partitioner, otherPartitioner, name);
    }

    /** Returns a copy with the given right partitioner; null partitions by the hash of the serialized key. */
    public TableJoined<K, KO> withOtherPartitioner(@Nullable StreamPartitioner<KO, Void> otherPartitioner) {
        return new TableJoined<>(partitioner, otherPartitioner, name);
    }

    /** Returns a copy with the given name. */
    @Override
    public TableJoined<K, KO> withName(@Nullable String name) {
        return new TableJoined<>(partitioner, otherPartitioner, name);
    }
}
