package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.KeyValue;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.state.KeyValueStore;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A table of the latest value of each key, represented as a stream of updates. A null value (tombstone) deletes its
 * key.
 *
 * <p>A table is materialized only if its store is named or a downstream operator needs old values. Updates apply in
 * offset order, even if their timestamps are out of order. With caching, a table forwards one update per key and
 * transaction; otherwise it forwards every update.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public interface KTable<K extends @Nullable Object, V extends @Nullable Object> {

    /** Keeps the rows that satisfy the predicate. */
    KTable<K, V> filter(Predicate<? super K, ? super V> predicate);

    /** Keeps the rows that satisfy the predicate. {@code named} sets the operator's name. */
    KTable<K, V> filter(Predicate<? super K, ? super V> predicate, Named named);

    /** Keeps the rows that satisfy the predicate. The result is materialized if its store is named. */
    default KTable<K, V> filter(
            Predicate<? super K, ? super V> predicate, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return filter(predicate, Named.unnamed(), materialized);
    }

    /**
     * Keeps the rows that satisfy the predicate. A row that stops satisfying it is deleted downstream. The result is
     * materialized if its store is named.
     *
     * @param predicate not called for tombstones
     */
    KTable<K, V> filter(
            Predicate<? super K, ? super V> predicate,
            Named named,
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized);

    /** Drops the rows that satisfy the predicate. */
    KTable<K, V> filterNot(Predicate<? super K, ? super V> predicate);

    /** Drops the rows that satisfy the predicate. {@code named} sets the operator's name. */
    KTable<K, V> filterNot(Predicate<? super K, ? super V> predicate, Named named);

    /** Drops the rows that satisfy the predicate. The result is materialized if its store is named. */
    default KTable<K, V> filterNot(
            Predicate<? super K, ? super V> predicate, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return filterNot(predicate, Named.unnamed(), materialized);
    }

    /**
     * Drops the rows that satisfy the predicate. The result is materialized if its store is named.
     *
     * @param predicate not called for tombstones
     */
    KTable<K, V> filterNot(
            Predicate<? super K, ? super V> predicate,
            Named named,
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized);

    /** Gives each row a new value. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(ValueMapper<? super V, ? extends VR> mapper) {
        return mapValues(mapper, Named.unnamed());
    }

    /** Maps each row to a new value. {@code named} sets the operator's name. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapper<? super V, ? extends VR> mapper, Named named) {
        requireNonNull(mapper, "mapper cannot be null");
        ValueMapperWithKey<K, V, VR> withKey = (_, value) -> mapper.apply(value);
        return mapValues(withKey, named);
    }

    /** Gives each row a new value. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper) {
        return mapValues(mapper, Named.unnamed());
    }

    /** Maps each row to a new value. {@code named} sets the operator's name. */
    <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper, Named named);

    /** Maps each row to a new value. The result is materialized if its store is named. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapper<? super V, ? extends VR> mapper,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return mapValues(mapper, Named.unnamed(), materialized);
    }

    /** Maps each row to a new value. The result is materialized if its store is named. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapper<? super V, ? extends VR> mapper,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(mapper, "mapper cannot be null");
        ValueMapperWithKey<K, V, VR> withKey = (_, value) -> mapper.apply(value);
        return mapValues(withKey, named, materialized);
    }

    /** Maps each row to a new value. The result is materialized if its store is named. */
    default <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return mapValues(mapper, Named.unnamed(), materialized);
    }

    /**
     * Maps each row to a new value. The result is materialized if its store is named.
     *
     * @param mapper not called for tombstones; a null result deletes the row downstream
     */
    <VR extends @Nullable Object> KTable<K, VR> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VR> mapper,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Computes each row's new value with a transformer. */
    default <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            String... stateStoreNames) {
        return transformValues(transformerSupplier, Named.unnamed(), stateStoreNames);
    }

    /** Computes each row's new value with a transformer. */
    <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            Named named,
            String... stateStoreNames);

    /** Computes each row's new value with a transformer. The result is materialized if its store is named. */
    default <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized,
            String... stateStoreNames) {
        return transformValues(transformerSupplier, materialized, Named.unnamed(), stateStoreNames);
    }

    /**
     * Computes each row's new value with a transformer that can access state stores. The result is materialized if its
     * store is named.
     *
     * <p>The transformer is also called for tombstones. If the result is not materialized, it is called again for old
     * values and join lookups, so its output should then depend only on the row. A transformer that writes to a store gets a
     * warning, and stops the application once it is seen to give two results for one row.
     *
     * @param stateStoreNames the stores used in addition to those the supplier provides; they must already be added to
     *     the builder
     */
    <VR extends @Nullable Object> KTable<K, VR> transformValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VR> transformerSupplier,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized,
            Named named,
            String... stateStoreNames);

    /**
     * Buffers updates and emits only the latest of each key once stream time has advanced far enough (KIP-328).
     *
     * <p>An emitted update keeps the timestamp and headers of the record that caused it. The buffer is transactional:
     * it is rolled back on abort, and restored after a crash if it has a changelog.
     *
     * @return a table of the last emitted value of each key
     * @throws io.streamwright.errors.TopologyException if {@code untilWindowCloses} is used on a table without windows,
     *     or the table is versioned
     */
    KTable<K, V> suppress(Suppressed<? super K> suppressed);

    /** Converts this table to a stream of its updates. */
    default KStream<K, V> toStream() {
        return toStream(Named.unnamed());
    }

    /** Converts this table to a stream of its updates, with the same serdes. Deletions have a null value. */
    KStream<K, V> toStream(Named named);

    /** Converts this table to a stream of its updates, with new keys. */
    default <KR extends @Nullable Object> KStream<KR, V> toStream(
            KeyValueMapper<? super K, ? super V, ? extends KR> mapper) {
        return toStream(mapper, Named.unnamed());
    }

    /**
     * Converts this table to a stream of its updates, with new keys.
     *
     * @param mapper computes the key; also called for tombstones
     * @param named names the conversion, not the key selection
     */
    default <KR extends @Nullable Object> KStream<KR, V> toStream(
            KeyValueMapper<? super K, ? super V, ? extends KR> mapper, Named named) {
        return toStream(named).selectKey(mapper);
    }

    /** Groups the rows by a new key, with the configured default serdes. */
    default <KR extends @Nullable Object, VR extends @Nullable Object> KGroupedTable<KR, VR> groupBy(
            KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KR, ? extends VR>> selector) {
        return groupBy(selector, Grouped.with(null, null));
    }

    /**
     * Groups the rows by a new key, through a repartition topic. An updated row is removed from its old group and added
     * to the new one.
     *
     * @param selector returns the grouping key and the value to aggregate; if either is null, the row belongs to no
     *     group
     * @param grouped the serdes, and the repartition topic's name
     */
    <KR extends @Nullable Object, VR extends @Nullable Object> KGroupedTable<KR, VR> groupBy(
            KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KR, ? extends VR>> selector,
            Grouped<KR, VR> grouped);

    /** Inner-joins two tables by key. */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other, ValueJoiner<? super V, ? super VO, ? extends VR> joiner) {
        return join(other, joiner, Named.unnamed());
    }

    /** Inner-joins two tables by key. {@code named} prefixes the names of the join's processor nodes. */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other, ValueJoiner<? super V, ? super VO, ? extends VR> joiner, Named named);

    /** Inner-joins two tables by key, and materializes the result in a state store. */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return join(other, joiner, Named.unnamed(), materialized);
    }

    /**
     * Inner-joins two tables by key. An update of either row updates the result, with the larger of their timestamps.
     * Deleting either row deletes the result. The join materializes both inputs or their upstream tables.
     *
     * @param other a co-partitioned table of the same builder
     * @param joiner computes the joined value, or null for no result
     * @param named the prefix of the node names
     * @param materialized configures the result's store, which is created even if unnamed
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> join(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Left-joins two tables by key. The joiner receives null for a missing right row. */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other, ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner) {
        return leftJoin(other, joiner, Named.unnamed());
    }

    /**
     * Left-joins two tables by key. The joiner receives null for a missing right row. {@code named} prefixes the names
     * of the join's processor nodes.
     */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other, ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner, Named named);

    /**
     * Left-joins two tables by key, and materializes the result in a state store. The joiner receives null for a
     * missing right row.
     */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return leftJoin(other, joiner, Named.unnamed(), materialized);
    }

    /**
     * Left-joins two tables by key. Works like {@link #join(KTable, ValueJoiner, Named, Materialized)}, except that the
     * joiner receives null for a missing right row and the result is deleted when the left row is.
     *
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<K, VO> other,
            ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Outer-joins two tables by key. The joiner receives null for a row that is missing on either side. */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other, ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner) {
        return outerJoin(other, joiner, Named.unnamed());
    }

    /**
     * Outer-joins two tables by key. The joiner receives null for a row that is missing on either side. {@code named}
     * prefixes the names of the join's processor nodes.
     */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other,
            ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner,
            Named named);

    /**
     * Outer-joins two tables by key, and materializes the result in a state store. The joiner receives null for a row
     * that is missing on either side.
     */
    default <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other,
            ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return outerJoin(other, joiner, Named.unnamed(), materialized);
    }

    /**
     * Outer-joins two tables by key. Works like {@link #join(KTable, ValueJoiner, Named, Materialized)}, except that
     * the joiner receives null for a missing row and the result is deleted when both rows are.
     *
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <VO extends @Nullable Object, VR extends @Nullable Object> KTable<K, VR> outerJoin(
            KTable<K, VO> other,
            ValueJoiner<? super @Nullable V, ? super @Nullable VO, ? extends VR> joiner,
            Named named,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Inner-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return join(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                TableJoined.with(null, null),
                Materialized.with(null, null));
    }

    /** Inner-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return join(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                tableJoined,
                Materialized.with(null, null));
    }

    /** Inner-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return join(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                TableJoined.with(null, null),
                materialized);
    }

    /** Inner-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return join(other, (_, value) -> foreignKeyExtractor.apply(value), joiner, tableJoined, materialized);
    }

    /** Inner-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner) {
        return join(other, foreignKeyExtractor, joiner, TableJoined.with(null, null), Materialized.with(null, null));
    }

    /** Inner-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined) {
        return join(other, foreignKeyExtractor, joiner, tableJoined, Materialized.with(null, null));
    }

    /** Inner-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return join(other, foreignKeyExtractor, joiner, TableJoined.with(null, null), materialized);
    }

    /**
     * Inner-joins with another table on a foreign key extracted from each row's key and value (KIP-213, KIP-1104).
     *
     * <p>The join uses a subscription topic partitioned like the other table and a response topic partitioned like this
     * one, so the partition counts may differ. An update of either row updates the result, with the larger of their
     * timestamps. The result is deleted when either row is deleted or the foreign key matches no row. The join
     * materializes both inputs or their upstream tables.
     *
     * @param other the referenced table, of the same builder; may be this table
     * @param foreignKeyExtractor returns the foreign key, or null for no result
     * @param joiner computes the joined value, or null for no result
     * @param tableJoined the partitioners, and the name prefix of the nodes, topics and subscription store
     * @param materialized configures the result's state store, if it is named or an operator needs it
     * @return the results, keyed like this table
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> join(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Left-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return leftJoin(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                TableJoined.with(null, null),
                Materialized.with(null, null));
    }

    /** Left-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    TableJoined<K, KO> tableJoined) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return leftJoin(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                tableJoined,
                Materialized.with(null, null));
    }

    /** Left-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return leftJoin(
                other,
                (_, value) -> foreignKeyExtractor.apply(value),
                joiner,
                TableJoined.with(null, null),
                materialized);
    }

    /** Left-joins with another table on a foreign key extracted from each row's value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    Function<? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    TableJoined<K, KO> tableJoined,
                    Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        requireNonNull(foreignKeyExtractor, "foreignKeyExtractor cannot be null");
        return leftJoin(other, (_, value) -> foreignKeyExtractor.apply(value), joiner, tableJoined, materialized);
    }

    /** Left-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner) {
        return leftJoin(
                other, foreignKeyExtractor, joiner, TableJoined.with(null, null), Materialized.with(null, null));
    }

    /** Left-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    TableJoined<K, KO> tableJoined) {
        return leftJoin(other, foreignKeyExtractor, joiner, tableJoined, Materialized.with(null, null));
    }

    /** Left-joins with another table on a foreign key extracted from each row's key and value. */
    default <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object>
            KTable<K, VR> leftJoin(
                    KTable<KO, VO> other,
                    BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
                    ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
                    Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized) {
        return leftJoin(other, foreignKeyExtractor, joiner, TableJoined.with(null, null), materialized);
    }

    /**
     * Left-joins with another table on a foreign key extracted from each row's key and value. Works like {@link
     * #join(KTable, BiFunction, ValueJoiner, TableJoined, Materialized)}, except that the joiner receives null if the
     * foreign key is null or matches no row, and the result is deleted when the left row is.
     *
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <VR extends @Nullable Object, KO extends @Nullable Object, VO extends @Nullable Object> KTable<K, VR> leftJoin(
            KTable<KO, VO> other,
            BiFunction<? super K, ? super V, ? extends @Nullable KO> foreignKeyExtractor,
            ValueJoiner<? super V, ? super @Nullable VO, ? extends VR> joiner,
            TableJoined<K, KO> tableJoined,
            Materialized<K, VR, KeyValueStore<Bytes, byte[]>> materialized);

    /** Returns the name under which the table can be queried; null if it cannot. */
    @Nullable
    String queryableStoreName();

    /** As {@link #writeTo(String, TransactionalSink, Repartitioned)}, with the serdes of this table or the defaults. */
    default void writeTo(String name, TransactionalSink<K, V> sink) {
        writeTo(name, sink, Repartitioned.with(null, null));
    }

    /**
     * Writes the updates of this table exactly once to an external system, with a null value for a deleted row. See {@link
     * KStream#writeTo(String, TransactionalSink, Repartitioned)}. This is a Streamwright extension.
     */
    default void writeTo(String name, TransactionalSink<K, V> sink, Repartitioned<K, V> topic) {
        toStream(Named.as(Objects.requireNonNull(name, "name cannot be null") + "-updates"))
                .writeTo(name, sink, topic);
    }
}
