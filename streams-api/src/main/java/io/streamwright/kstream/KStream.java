package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.KeyValue;
import io.streamwright.processor.TopicNameExtractor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.sink.TransactionalSink;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A stream of independent events, as opposed to the updates of a {@link KTable}.
 *
 * <p>Each call adds an operator to the topology and returns its output; nothing runs yet. Unnamed operators are named
 * after their type and position. After an operator that may change keys, the stream is repartitioned before a key-based
 * operation such as a grouping or a conversion to a table. Operators that change only values cause no repartitioning.
 *
 * <p>Exceptions from user code go unchanged to the processing exception handler. A null argument that is not allowed
 * causes a {@link NullPointerException}. A name that is not valid in a topic name causes a {@link
 * io.streamwright.errors.TopologyException}.
 *
 * <p>Use only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public interface KStream<K extends @Nullable Object, V extends @Nullable Object> {

    /** Keeps the records that satisfy the predicate. */
    default KStream<K, V> filter(Predicate<? super K, ? super V> predicate) {
        return filter(predicate, Named.unnamed());
    }

    /** Keeps the records that satisfy the predicate. The result inherits this stream's serdes. */
    KStream<K, V> filter(Predicate<? super K, ? super V> predicate, Named named);

    /** Drops the records that satisfy the predicate. */
    default KStream<K, V> filterNot(Predicate<? super K, ? super V> predicate) {
        return filterNot(predicate, Named.unnamed());
    }

    /** Drops the records that satisfy the predicate. The result inherits this stream's serdes. */
    KStream<K, V> filterNot(Predicate<? super K, ? super V> predicate, Named named);

    /** Gives each record a new key. */
    default <KOut extends @Nullable Object> KStream<KOut, V> selectKey(
            KeyValueMapper<? super K, ? super V, ? extends KOut> mapper) {
        return selectKey(mapper, Named.unnamed());
    }

    /**
     * Gives each record a new key.
     *
     * @param mapper makes the key
     * @param named the operator's name
     * @return the records under their new keys, with the value serde of this stream
     */
    <KOut extends @Nullable Object> KStream<KOut, V> selectKey(
            KeyValueMapper<? super K, ? super V, ? extends KOut> mapper, Named named);

    /** Gives each record a new value. */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValues(ValueMapper<? super V, ? extends VOut> mapper) {
        return mapValues(mapper, Named.unnamed());
    }

    /** Gives each record a new value. */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValues(
            ValueMapper<? super V, ? extends VOut> mapper, Named named) {
        requireNonNull(mapper, "mapper cannot be null");
        ValueMapperWithKey<K, V, VOut> withKey = (_, value) -> mapper.apply(value);
        return mapValues(withKey, named);
    }

    /** Gives each record a new value. */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VOut> mapper) {
        return mapValues(mapper, Named.unnamed());
    }

    /**
     * Gives each record a new value.
     *
     * @param mapper makes the value
     * @param named the operator's name
     * @return the records with their new values, with the key serde of this stream
     */
    <VOut extends @Nullable Object> KStream<K, VOut> mapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends VOut> mapper, Named named);

    /** Maps each record to a new key and value. */
    default <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> map(
            KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KOut, ? extends VOut>> mapper) {
        return map(mapper, Named.unnamed());
    }

    /**
     * Maps each record to a new key and value, keeping its timestamp and headers.
     *
     * @param mapper must not return null; this operator cannot drop records
     */
    <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> map(
            KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KOut, ? extends VOut>> mapper,
            Named named);

    /** Maps each record to zero or more records. */
    default <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> flatMap(
            KeyValueMapper<? super K, ? super V, ? extends Iterable<? extends KeyValue<? extends KOut, ? extends VOut>>>
                    mapper) {
        return flatMap(mapper, Named.unnamed());
    }

    /**
     * Maps each record to zero or more records, which keep its timestamp and headers and are emitted in iteration
     * order.
     */
    <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> flatMap(
            KeyValueMapper<? super K, ? super V, ? extends Iterable<? extends KeyValue<? extends KOut, ? extends VOut>>>
                    mapper,
            Named named);

    /** Maps each record to zero or more records with the same key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> flatMapValues(
            ValueMapper<? super V, ? extends Iterable<? extends VOut>> mapper) {
        return flatMapValues(mapper, Named.unnamed());
    }

    /** Maps each record to zero or more records with the same key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> flatMapValues(
            ValueMapper<? super V, ? extends Iterable<? extends VOut>> mapper, Named named) {
        requireNonNull(mapper, "mapper cannot be null");
        ValueMapperWithKey<K, V, Iterable<? extends VOut>> withKey = (_, value) -> mapper.apply(value);
        return flatMapValues(withKey, named);
    }

    /** Maps each record to zero or more records with the same key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> flatMapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper) {
        return flatMapValues(mapper, Named.unnamed());
    }

    /**
     * Maps each record to zero or more records with the same key, timestamp and headers, emitted in iteration order.
     * The result inherits this stream's key serde.
     */
    <VOut extends @Nullable Object> KStream<K, VOut> flatMapValues(
            ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper, Named named);

    /** Prints each record to the given destination. */
    void print(Printed<K, V> printed);

    /** Performs an action for each record, as a terminal operation. */
    default void foreach(ForeachAction<? super K, ? super V> action) {
        foreach(action, Named.unnamed());
    }

    /**
     * Performs an action for each record, as a terminal operation. The action is not undone if the transaction aborts.
     */
    void foreach(ForeachAction<? super K, ? super V> action, Named named);

    /** Performs an action for each record and forwards the record unchanged. */
    default KStream<K, V> peek(ForeachAction<? super K, ? super V> action) {
        return peek(action, Named.unnamed());
    }

    /**
     * Performs an action for each record and forwards the record unchanged. The action is not undone if the transaction
     * aborts. The result inherits this stream's serdes.
     */
    KStream<K, V> peek(ForeachAction<? super K, ? super V> action, Named named);

    /** Drops each record whose timestamp is within {@code window} of a forwarded record with the same key. */
    default KStream<K, V> distinct(Duration window) {
        return distinct(window, Named.unnamed());
    }

    /** Drops each record whose timestamp is within {@code window} of a forwarded record with the same key. */
    default KStream<K, V> distinct(Duration window, Named named) {
        return distinct(window, named, Materialized.with(null, null));
    }

    /** Drops each record whose timestamp is within {@code window} of a forwarded record with the same key. */
    default KStream<K, V> distinct(Duration window, Materialized<K, byte[], WindowStore<Bytes, byte[]>> materialized) {
        return distinct(window, Named.unnamed(), materialized);
    }

    /**
     * Drops each record whose timestamp is within {@code window} of a forwarded record with the same key. This is a
     * Streamwright extension.
     *
     * <p>A record is a duplicate if its timestamp is within {@code window}, inclusive and in either direction, of a
     * forwarded record with the same key. "First" refers to arrival order, and dropped records do not extend the
     * window. Forwarded records keep their timestamps and headers. The state is transactional, so deduplication stays
     * exact after an abort or crash.
     *
     * <p>Records with a null key are dropped. A record more than {@code window} behind the newest forwarded record of
     * its partition is dropped as late, because the state needed to check it may have expired. By default the store
     * retains twice the window plus one millisecond; any additional retention allows that much more lateness.
     *
     * <p>The stream is repartitioned first if its keys may have changed.
     *
     * @param window the maximum timestamp difference between duplicates, at least one millisecond
     * @param materialized configures the store, whose values are empty; a supplier's retention overrides {@code
     *     withRetention}
     * @return the deduplicated stream, with this stream's serdes
     * @throws IllegalArgumentException if the window is too short, or the retention not longer than it
     */
    default KStream<K, V> distinct(
            Duration window, Named named, Materialized<K, byte[], WindowStore<Bytes, byte[]>> materialized) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement distinct");
    }

    /** Drops each record whose id is null, or that is within {@code window} of a forwarded record with the same id. */
    default <I extends @Nullable Object> KStream<K, V> distinct(
            Duration window, KeyValueMapper<? super K, ? super V, ? extends I> identity) {
        return distinct(window, identity, Materialized.with(null, null));
    }

    /** Drops each record whose id is null, or that is within {@code window} of a forwarded record with the same id. */
    default <I extends @Nullable Object> KStream<K, V> distinct(
            Duration window,
            KeyValueMapper<? super K, ? super V, ? extends I> identity,
            Materialized<I, byte[], WindowStore<Bytes, byte[]>> materialized) {
        return distinct(window, identity, Named.unnamed(), materialized);
    }

    /**
     * Deduplicates by an id extracted from each record: a record is dropped if its timestamp is within {@code window}
     * of a forwarded record with the same id. {@link #distinct(Duration, Named, Materialized)} describes retention and
     * late records.
     *
     * <p>The stream stays partitioned by key, so ids are compared across all keys of one partition. To deduplicate
     * globally, make the id the key with {@link #selectKey}. To deduplicate per key, include the key in the id.
     *
     * @param identity extracts the id from the key and value, which may be null; a null id drops the record
     * @param materialized configures the store; its key serde serializes the ids and defaults to the configured key
     *     serde
     * @throws IllegalArgumentException if the window is under one millisecond, or the retention does not exceed it
     */
    default <I extends @Nullable Object> KStream<K, V> distinct(
            Duration window,
            KeyValueMapper<? super K, ? super V, ? extends I> identity,
            Named named,
            Materialized<I, byte[], WindowStore<Bytes, byte[]>> materialized) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement distinct");
    }

    /**
     * Replaces each value by the result of an asynchronous call, while the task goes on with other keys and with its
     * commits. This is a Streamwright extension.
     *
     * <p>Each record has exactly one result, with its key, timestamp and headers. Its call is made at least once. Calls and
     * results of one serialized key keep their order; other keys, and null keys, overtake each other. A timeout or a
     * retriable error repeats the call. Any other exception goes to the processing exception handler.
     */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValuesAsync(
            AsyncMapper<? super K, ? super V, ? extends VOut> mapper, Async<K, V> async) {
        requireNonNull(mapper, "mapper cannot be null");
        AsyncMapper.WithCall<K, V, VOut> withCall = (key, value, _) -> mapper.apply(key, value);
        return mapValuesAsync(
                withCall, requireNonNull(async, "async cannot be null").withoutIdempotencyKey());
    }

    /**
     * As {@link #mapValuesAsync(AsyncMapper, Async)}, for a function that needs an {@linkplain AsyncCall#idempotencyKey
     * idempotency key}. Each call starts when its record has been committed.
     */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValuesAsync(
            AsyncMapper.WithCall<? super K, ? super V, ? extends VOut> mapper, Async<K, V> async) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement mapValuesAsync");
    }

    /** As {@link #mapValuesAsync(AsyncMapper, Async)}, for a call with any number of results. Null counts as none. */
    default <VOut extends @Nullable Object> KStream<K, VOut> flatMapValuesAsync(
            AsyncMapper<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper, Async<K, V> async) {
        requireNonNull(mapper, "mapper cannot be null");
        AsyncMapper.WithCall<K, V, Iterable<? extends VOut>> withCall = (key, value, _) -> mapper.apply(key, value);
        return flatMapValuesAsync(
                withCall, requireNonNull(async, "async cannot be null").withoutIdempotencyKey());
    }

    /** As {@link #flatMapValuesAsync(AsyncMapper, Async)}, for a function that needs an idempotency key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> flatMapValuesAsync(
            AsyncMapper.WithCall<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper, Async<K, V> async) {
        KStream<K, Iterable<? extends VOut>> results = mapValuesAsync(mapper, async);
        ValueMapper<Iterable<? extends VOut>, Iterable<? extends VOut>> each = all -> all == null ? List.of() : all;
        return async.name() == null
                ? results.flatMapValues(each)
                : results.flatMapValues(each, Named.as(async.name() + "-results"));
    }

    /**
     * As {@link #mapValuesAsync(AsyncMapper, Async)}, for a function that blocks. Each running call has a thread to itself.
     */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValuesBlocking(
            BlockingMapper<? super K, ? super V, ? extends VOut> mapper, Async<K, V> async) {
        requireNonNull(mapper, "mapper cannot be null");
        BlockingMapper.WithCall<K, V, VOut> withCall = (key, value, _) -> mapper.apply(key, value);
        return mapValuesBlocking(
                withCall, requireNonNull(async, "async cannot be null").withoutIdempotencyKey());
    }

    /** As {@link #mapValuesBlocking(BlockingMapper, Async)}, for a function that needs an idempotency key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValuesBlocking(
            BlockingMapper.WithCall<? super K, ? super V, ? extends VOut> mapper, Async<K, V> async) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement mapValuesBlocking");
    }

    /**
     * As {@link #mapValuesAsync(AsyncMapper, Async)}, with one call for several records of a task. The concurrency and the
     * rate count calls. A batch that fails with an error that is not retriable is halved until the record that causes it is
     * alone. Records join a batch when they have been committed, unless {@link Async#withoutIdempotencyKey} is set.
     *
     * @param maxSize the most records in a batch
     * @param maxWait how long a record waits for its batch to fill
     */
    default <VOut extends @Nullable Object> KStream<K, VOut> mapValuesInBatches(
            int maxSize, Duration maxWait, BatchMapper<K, V, ? extends VOut> mapper, Async<K, V> async) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement mapValuesInBatches");
    }

    /**
     * Forwards each record later, with its key, value and headers. The records wait in a store, and those of one key that
     * are due together keep their order. This is a Streamwright extension.
     */
    default KStream<K, V> delay(Delayed<K, V> delayed) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement delay");
    }

    /** As {@link #writeTo(String, TransactionalSink, Repartitioned)}, with the serdes of this stream or the defaults. */
    default void writeTo(String name, TransactionalSink<K, V> sink) {
        writeTo(name, sink, Repartitioned.with(null, null));
    }

    /**
     * Writes each record exactly once to an external system, such as a database. Records reach it after their own
     * transaction has committed, in order for each key. The sinks of one task into one database also keep the order
     * among each other. This is a Streamwright extension.
     *
     * @param name names the operator and its internal topic, so it must stay the same from one deployment to the next
     * @param topic the serdes, partition count and partitioner of that topic; without a name
     */
    default void writeTo(String name, TransactionalSink<K, V> sink, Repartitioned<K, V> topic) {
        throw new UnsupportedOperationException(getClass().getName() + " does not implement writeTo");
    }

    /**
     * Returns the records for whose key {@code answers} has no record from their timestamp up to {@code within} later. Each
     * is emitted when stream time has passed that period. Records without a value are dropped. The streams must be
     * co-partitioned, as for a join. This is a Streamwright extension.
     *
     * @param joined the serdes and names of the stores. Only the existence of an answer is stored, so its serde is ignored.
     */
    default KStream<K, V> unanswered(KStream<K, ?> answers, Duration within, StreamJoined<K, V, Boolean> joined) {
        requireNonNull(answers, "answers cannot be null");
        requireNonNull(within, "within cannot be null");
        requireNonNull(joined, "joined cannot be null");
        ValueMapper<@Nullable Object, Boolean> exists = _ -> true;
        ValueJoiner<V, @Nullable Boolean, List<V>> ifAlone =
                (value, answer) -> answer == null ? List.of(value) : List.of();
        ValueMapper<List<V>, List<V>> each = alone -> alone;
        return leftJoin(
                        answers.mapValues(exists),
                        ifAlone,
                        JoinWindows.ofTimeDifferenceWithNoGrace(within).before(Duration.ZERO),
                        joined.withOtherValueSerde(Serdes.Boolean()))
                .flatMapValues(each);
    }

    /** Splits the stream into branches. */
    default BranchedKStream<K, V> split() {
        return split(Named.unnamed());
    }

    /**
     * Splits the stream into branches. Each record goes to at most one branch.
     *
     * @param named the name of the splitting node and the prefix of the branch names
     */
    BranchedKStream<K, V> split(Named named);

    /** Merges this stream with another. */
    default KStream<K, V> merge(KStream<K, V> stream) {
        return merge(stream, Named.unnamed());
    }

    /**
     * Merges this stream with another of the same builder. Each stream's records keep their order; the interleaving is
     * unspecified.
     */
    KStream<K, V> merge(KStream<K, V> stream, Named named);

    /** Repartitions the stream through an internal topic. */
    default KStream<K, V> repartition() {
        return repartition(Repartitioned.as(null));
    }

    /**
     * Repartitions the stream through an internal topic, so that equal keys reach the same task. Records with a null
     * key are dropped.
     */
    KStream<K, V> repartition(Repartitioned<K, V> repartitioned);

    /** Writes the stream to a topic, with the serdes of this stream. */
    default void to(String topic) {
        to(topic, Produced.with(null, null));
    }

    /**
     * Writes the stream to a topic.
     *
     * @param topic an existing topic
     * @param produced the serdes, partitioner and name of the sink
     */
    void to(String topic, Produced<K, V> produced);

    /** Writes each record to the topic that {@code topicExtractor} returns for it, with the serdes of this stream. */
    default void to(TopicNameExtractor<K, V> topicExtractor) {
        to(topicExtractor, Produced.with(null, null));
    }

    /**
     * Writes each record to a dynamically chosen topic.
     *
     * @param topicExtractor returns a record's topic, which must exist
     * @param produced the serdes, partitioner and name of the sink
     */
    void to(TopicNameExtractor<K, V> topicExtractor, Produced<K, V> produced);

    /** Converts this stream to a table, treating each record as an update. */
    default KTable<K, V> toTable() {
        return toTable(Named.unnamed());
    }

    /** Converts this stream to a table, treating each record as an update. */
    default KTable<K, V> toTable(Named named) {
        return toTable(named, Materialized.with(null, null));
    }

    /** Converts this stream to a table, treating each record as an update. */
    default KTable<K, V> toTable(Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return toTable(Named.unnamed(), materialized);
    }

    /**
     * Converts this stream to a table. A null value deletes its key, and records with a null key are dropped.
     *
     * @param materialized configures the result's state store
     */
    KTable<K, V> toTable(Named named, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized);

    /** Groups the records by their keys, with the serdes of this stream. */
    KGroupedStream<K, V> groupByKey();

    /**
     * Groups the records by their existing keys.
     *
     * @param grouped the repartition topic's name and the serdes, which replace those of this stream
     */
    KGroupedStream<K, V> groupByKey(Grouped<K, V> grouped);

    /** Groups the records by a new key, with the value serde of this stream. */
    <KOut extends @Nullable Object> KGroupedStream<KOut, V> groupBy(
            KeyValueMapper<? super K, ? super V, KOut> keySelector);

    /**
     * Groups the records by a new key.
     *
     * @param keySelector makes the key; records for which it is null are dropped
     * @param grouped the serdes, and the repartition topic's name
     * @return the groups
     */
    <KOut extends @Nullable Object> KGroupedStream<KOut, V> groupBy(
            KeyValueMapper<? super K, ? super V, KOut> keySelector, Grouped<KOut, V> grouped);

    /** Sends each record through a processor. */
    default <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> process(
            ProcessorSupplier<? super K, ? super V, ? extends KOut, ? extends VOut> processorSupplier,
            String... stateStoreNames) {
        return process(processorSupplier, Named.unnamed(), stateStoreNames);
    }

    /**
     * Sends each record through a processor.
     *
     * @param processorSupplier returns a new processor at each call
     * @param named the operator's name
     * @param stateStoreNames the stores that the processor uses, in addition to those from the supplier's {@code
     *     stores()}
     * @return the records that the processor forwards
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    <KOut extends @Nullable Object, VOut extends @Nullable Object> KStream<KOut, VOut> process(
            ProcessorSupplier<? super K, ? super V, ? extends KOut, ? extends VOut> processorSupplier,
            Named named,
            String... stateStoreNames);

    /** Sends each record through a processor that cannot change the record's key. */
    default <VOut extends @Nullable Object> KStream<K, VOut> processValues(
            FixedKeyProcessorSupplier<? super K, ? super V, ? extends VOut> processorSupplier,
            String... stateStoreNames) {
        return processValues(processorSupplier, Named.unnamed(), stateStoreNames);
    }

    /**
     * Sends each record through a processor that cannot change the record's key.
     *
     * @param processorSupplier returns a new processor at each call
     * @param named the operator's name
     * @param stateStoreNames the stores that the processor uses, in addition to those from the supplier's {@code
     *     stores()}
     * @return the records that the processor forwards, with the key serde of this stream
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    <VOut extends @Nullable Object> KStream<K, VOut> processValues(
            FixedKeyProcessorSupplier<? super K, ? super V, ? extends VOut> processorSupplier,
            Named named,
            String... stateStoreNames);

    /** Inner-joins each record with the table's row for its key. */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KTable<K, VTable> table, ValueJoiner<? super V, ? super VTable, ? extends VOut> joiner) {
        return join(table, joiner, Joined.with(null, null, null));
    }

    /** Inner-joins each record with the table's row for its key, passing the key to the joiner. */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KTable<K, VTable> table, ValueJoinerWithKey<? super K, ? super V, ? super VTable, ? extends VOut> joiner) {
        return join(table, joiner, Joined.with(null, null, null));
    }

    /**
     * Inner-joins each record with the table's row for its key. {@code joined} sets the join's serdes, name and grace
     * period.
     */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KTable<K, VTable> table,
            ValueJoiner<? super V, ? super VTable, ? extends VOut> joiner,
            Joined<K, V, VTable> joined) {
        requireNonNull(joiner, "joiner cannot be null");
        ValueJoinerWithKey<K, V, VTable, VOut> withKey = (_, value, row) -> joiner.apply(value, row);
        return join(table, withKey, joined);
    }

    /**
     * Inner-joins each record with the table's row for its key. Later table updates produce no results. Records with a
     * null key or value are dropped.
     *
     * @param table a co-partitioned table of the same builder; the join materializes it or its upstream tables
     * @return the results, with the keys, timestamps and headers of the stream records
     * @throws IllegalArgumentException if the table belongs to a different builder, or a grace period is set and the
     *     table is not versioned
     */
    <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KTable<K, VTable> table,
            ValueJoinerWithKey<? super K, ? super V, ? super VTable, ? extends VOut> joiner,
            Joined<K, V, VTable> joined);

    /** Left-joins each record with the table's row for its key. The joiner receives null if there is no row. */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KTable<K, VTable> table, ValueJoiner<? super V, ? super @Nullable VTable, ? extends VOut> joiner) {
        return leftJoin(table, joiner, Joined.with(null, null, null));
    }

    /**
     * Left-joins each record with the table's row for its key. The joiner receives the key, and a null table value if
     * there is no row.
     */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KTable<K, VTable> table,
            ValueJoinerWithKey<? super K, ? super V, ? super @Nullable VTable, ? extends VOut> joiner) {
        return leftJoin(table, joiner, Joined.with(null, null, null));
    }

    /**
     * Left-joins each record with the table's row for its key. The joiner receives null if there is no row. {@code
     * joined} sets the join's serdes, name and grace period.
     */
    default <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KTable<K, VTable> table,
            ValueJoiner<? super V, ? super @Nullable VTable, ? extends VOut> joiner,
            Joined<K, V, VTable> joined) {
        requireNonNull(joiner, "joiner cannot be null");
        @SuppressWarnings("NullAway") // false positive: "? super @Nullable T" accepts null
        ValueJoinerWithKey<K, V, @Nullable VTable, VOut> withKey = (_, value, row) -> joiner.apply(value, row);
        return leftJoin(table, withKey, joined);
    }

    /**
     * Left-joins each record with the table's row for its key. The joiner receives null if there is no row or the key
     * is null. Later table updates produce no results. Records with a null value are dropped.
     *
     * @param table a co-partitioned table of the same builder; the join materializes it or its upstream tables
     * @return the results, with the keys, timestamps and headers of the stream records
     * @throws IllegalArgumentException if the table belongs to a different builder, or a grace period is set and the
     *     table is not versioned
     */
    <VTable extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KTable<K, VTable> table,
            ValueJoinerWithKey<? super K, ? super V, ? super @Nullable VTable, ? extends VOut> joiner,
            Joined<K, V, VTable> joined);

    /** Performs a windowed inner join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super V, ? super VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return join(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed inner join with another stream, passing the key to the joiner. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super V, ? super VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return join(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed inner join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super V, ? super VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined) {
        requireNonNull(joiner, "joiner cannot be null");
        ValueJoinerWithKey<K, V, VRight, VOut> withKey = (_, left, right) -> joiner.apply(left, right);
        return join(otherStream, withKey, windows, streamJoined);
    }

    /**
     * Performs a windowed inner join with another stream. Records with a null key or value are dropped.
     *
     * <p>Records are retained for the window size plus the grace period. A late record joins those that are still
     * retained.
     *
     * @param otherStream a co-partitioned stream of the same builder; may be this stream
     * @param windows the maximum timestamp difference and the grace period
     * @return the results, each with the join key, the larger of the two timestamps and the headers of the record that
     *     arrived second
     * @throws IllegalArgumentException if the other input belongs to a different builder
     * @throws io.streamwright.errors.TopologyException if a store that was given does not fit the windows
     */
    <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> join(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super V, ? super VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined);

    /** Performs a windowed left join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return leftJoin(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed left join with another stream, passing the key to the joiner. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return leftJoin(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed left join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined) {
        requireNonNull(joiner, "joiner cannot be null");
        @SuppressWarnings("NullAway") // false positive: "? super @Nullable T" accepts null
        ValueJoinerWithKey<K, V, @Nullable VRight, VOut> withKey = (_, left, right) -> joiner.apply(left, right);
        return leftJoin(otherStream, withKey, windows, streamJoined);
    }

    /**
     * Performs a windowed left join with another stream.
     *
     * <p>A left record produces either matches or one unmatched result, never both. The unmatched result is emitted
     * when stream time passes the end of the record's window plus the grace period. A late record whose window has
     * closed produces its results immediately. Stream time is the highest timestamp among the records of both streams
     * with a non-null key and value.
     *
     * <p>A left record with a null key is emitted immediately as unmatched (KIP-962). Right records with a null key and
     * all records with a null value are dropped.
     *
     * @param otherStream a co-partitioned stream of the same builder; may be this stream
     * @param windows the maximum timestamp difference and the grace period
     * @return the results, each with the join key, the larger of the two timestamps and the headers of the record that
     *     arrived second; an unmatched result has its record's timestamp and no headers
     * @throws IllegalArgumentException if the other input belongs to a different builder
     * @throws io.streamwright.errors.TopologyException if a store that was given does not fit the windows
     */
    <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> leftJoin(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined);

    /** Performs a windowed outer join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> outerJoin(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super @Nullable V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return outerJoin(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed outer join with another stream, passing the key to the joiner. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> outerJoin(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super @Nullable V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows) {
        return outerJoin(otherStream, joiner, windows, StreamJoined.with(null, null, null));
    }

    /** Performs a windowed outer join with another stream. */
    default <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> outerJoin(
            KStream<K, VRight> otherStream,
            ValueJoiner<? super @Nullable V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined) {
        requireNonNull(joiner, "joiner cannot be null");
        @SuppressWarnings("NullAway") // false positive: "? super @Nullable T" accepts null
        ValueJoinerWithKey<K, @Nullable V, @Nullable VRight, VOut> withKey =
                (_, left, right) -> joiner.apply(left, right);
        return outerJoin(otherStream, withKey, windows, streamJoined);
    }

    /**
     * Performs a windowed outer join with another stream.
     *
     * <p>A record of either stream produces matches or one unmatched result, never both. The unmatched result is
     * emitted when stream time passes the end of the record's window plus the grace period, or immediately if its key
     * is null. Records with a null value are dropped. {@link #leftJoin(KStream, ValueJoinerWithKey, JoinWindows,
     * StreamJoined)} describes stream time and late records.
     *
     * @param otherStream a co-partitioned stream of the same builder; may be this stream
     * @param windows the maximum timestamp difference and the grace period
     * @return the results, each with the join key, the larger of the two timestamps and the headers of the record that
     *     arrived second; an unmatched result has its record's timestamp and no headers
     * @throws IllegalArgumentException if the other input belongs to a different builder
     * @throws io.streamwright.errors.TopologyException if a store that was given does not fit the windows
     */
    <VRight extends @Nullable Object, VOut extends @Nullable Object> KStream<K, VOut> outerJoin(
            KStream<K, VRight> otherStream,
            ValueJoinerWithKey<? super K, ? super @Nullable V, ? super @Nullable VRight, ? extends VOut> joiner,
            JoinWindows windows,
            StreamJoined<K, V, VRight> streamJoined);

    /** Inner-joins each record with a global table, on a key derived from the record. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoiner<? super V, ? super GlobalValue, ? extends VOut> joiner) {
        return join(globalTable, keySelector, joiner, Named.unnamed());
    }

    /** Inner-joins each record with a global table, on a key derived from the record. The joiner receives both keys. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithStreamAndMappedKey<
                                    ? super K, ? super GlobalKey, ? super V, ? super GlobalValue, ? extends VOut>
                            joiner) {
        return join(globalTable, keySelector, joiner, Named.unnamed());
    }

    /** Inner-joins each record with a global table, on a key derived from the record. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoiner<? super V, ? super GlobalValue, ? extends VOut> joiner,
                    Named named) {
        requireNonNull(joiner, "joiner cannot be null");
        ValueJoinerWithStreamAndMappedKey<K, GlobalKey, V, GlobalValue, VOut> withKeys =
                (_, _, value, row) -> joiner.apply(value, row);
        return join(globalTable, keySelector, withKeys, named);
    }

    /**
     * Inner-joins each record with a global table. The joiner receives the stream's key.
     *
     * @deprecated use a {@link ValueJoinerWithStreamAndMappedKey}
     */
    @Deprecated
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithKey<? super K, ? super V, ? super GlobalValue, ? extends VOut> joiner) {
        return join(globalTable, keySelector, joiner, Named.unnamed());
    }

    /**
     * Inner-joins each record with a global table. The joiner receives the stream's key.
     *
     * @deprecated use a {@link ValueJoinerWithStreamAndMappedKey}
     */
    @Deprecated
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithKey<? super K, ? super V, ? super GlobalValue, ? extends VOut> joiner,
                    Named named) {
        requireNonNull(joiner, "joiner cannot be null");
        ValueJoinerWithStreamAndMappedKey<K, GlobalKey, V, GlobalValue, VOut> withKeys =
                (key, _, value, row) -> joiner.apply(key, value, row);
        return join(globalTable, keySelector, withKeys, named);
    }

    /**
     * Inner-joins each record with a global table, on a key derived from the record. Later table updates produce no
     * results, regardless of their timestamps. Records with a null value or lookup key are dropped.
     *
     * @param keySelector returns the lookup key, or null for none; called once for each record with a non-null value,
     *     even if its key is null
     * @return the results, with the keys, timestamps and headers of the stream records
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> join(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithStreamAndMappedKey<
                                    ? super K, ? super GlobalKey, ? super V, ? super GlobalValue, ? extends VOut>
                            joiner,
                    Named named);

    /** Left-joins each record with a global table, on a key derived from the record. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoiner<? super V, ? super @Nullable GlobalValue, ? extends VOut> joiner) {
        return leftJoin(globalTable, keySelector, joiner, Named.unnamed());
    }

    /** Left-joins each record with a global table, on a key derived from the record. The joiner receives both keys. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithStreamAndMappedKey<
                                    ? super K,
                                    ? super @Nullable GlobalKey,
                                    ? super V,
                                    ? super @Nullable GlobalValue,
                                    ? extends VOut>
                            joiner) {
        return leftJoin(globalTable, keySelector, joiner, Named.unnamed());
    }

    /** Left-joins each record with a global table, on a key derived from the record. */
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoiner<? super V, ? super @Nullable GlobalValue, ? extends VOut> joiner,
                    Named named) {
        requireNonNull(joiner, "joiner cannot be null");
        @SuppressWarnings("NullAway") // false positive: "? super @Nullable T" accepts null
        ValueJoinerWithStreamAndMappedKey<K, @Nullable GlobalKey, V, @Nullable GlobalValue, VOut> withKeys =
                (_, _, value, row) -> joiner.apply(value, row);
        return leftJoin(globalTable, keySelector, withKeys, named);
    }

    /**
     * Left-joins each record with a global table. The joiner receives the stream's key.
     *
     * @deprecated use a {@link ValueJoinerWithStreamAndMappedKey}
     */
    @Deprecated
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithKey<? super K, ? super V, ? super @Nullable GlobalValue, ? extends VOut> joiner) {
        return leftJoin(globalTable, keySelector, joiner, Named.unnamed());
    }

    /**
     * Left-joins each record with a global table. The joiner receives the stream's key.
     *
     * @deprecated use a {@link ValueJoinerWithStreamAndMappedKey}
     */
    @Deprecated
    default <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithKey<? super K, ? super V, ? super @Nullable GlobalValue, ? extends VOut> joiner,
                    Named named) {
        requireNonNull(joiner, "joiner cannot be null");
        @SuppressWarnings("NullAway") // as above
        ValueJoinerWithStreamAndMappedKey<K, @Nullable GlobalKey, V, @Nullable GlobalValue, VOut> withKeys =
                (key, _, value, row) -> joiner.apply(key, value, row);
        return leftJoin(globalTable, keySelector, withKeys, named);
    }

    /**
     * Left-joins each record with a global table, on a key derived from the record. The joiner receives null if there
     * is no row or the lookup key is null. Later table updates produce no results, regardless of their timestamps.
     * Records with a null value are dropped.
     *
     * @param keySelector returns the lookup key, or null for none; called once for each record with a non-null value,
     *     even if its key is null
     * @return the results, with the keys, timestamps and headers of the stream records
     * @throws IllegalArgumentException if the other input belongs to a different builder
     */
    <GlobalKey extends @Nullable Object, GlobalValue extends @Nullable Object, VOut extends @Nullable Object>
            KStream<K, VOut> leftJoin(
                    GlobalKTable<GlobalKey, GlobalValue> globalTable,
                    KeyValueMapper<? super K, ? super V, ? extends @Nullable GlobalKey> keySelector,
                    ValueJoinerWithStreamAndMappedKey<
                                    ? super K,
                                    ? super @Nullable GlobalKey,
                                    ? super V,
                                    ? super @Nullable GlobalValue,
                                    ? extends VOut>
                            joiner,
                    Named named);
}
