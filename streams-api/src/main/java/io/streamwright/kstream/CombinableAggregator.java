package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * An {@link Aggregator} with a merge function, which lets a grouped stream aggregate before its repartition topic. Each
 * task then writes one partial aggregate for the records of a key in a transaction.
 *
 * <p>That applies without windows and with {@link TimeWindows}, if the aggregation has a repartition topic to itself and
 * its store has neither versions nor a time to live. Everywhere else this is a plain aggregator.
 *
 * <p>The topic's name ends in {@code -combined-repartition}, and Kafka Streams cannot read it. Switching combining on or
 * off is refused at startup until the former topic is drained.
 *
 * <p>Cogroups and tables are not combined, and {@code merge.repartition.topics} can prevent combining by sharing or
 * moving the topic. A task holds up to 2 MiB for each aggregation, and pauses combining while it saves few records.
 * Numbers, strings and Java records of those are fastest; other aggregates are serialized after each record. A late
 * partial aggregate counts as one late record.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <VAgg> the aggregates
 */
public interface CombinableAggregator<
                K extends @Nullable Object, V extends @Nullable Object, VAgg extends @Nullable Object>
        extends Aggregator<K, V, VAgg> {

    /**
     * Returns the aggregate that adding the records of {@code partial} to {@code aggregate} one by one would give. For
     * hopping windows, the order of the records must not matter. Both arguments may be changed.
     *
     * @param aggregate the stored aggregate. If there is none, the partial aggregate is stored without this call
     * @param partial the aggregate of some later records, which began with the initializer's value
     */
    VAgg merge(K key, VAgg aggregate, VAgg partial);

    /** Adds a {@link #merge} function to an aggregator. */
    static <K extends @Nullable Object, V extends @Nullable Object, VAgg extends @Nullable Object>
            CombinableAggregator<K, V, VAgg> of(Aggregator<K, V, VAgg> aggregator, Merger<K, VAgg> merger) {
        requireNonNull(aggregator, "aggregator cannot be null");
        requireNonNull(merger, "merger cannot be null");
        return new CombinableAggregator<>() {
            @Override
            public VAgg apply(K key, V value, VAgg aggregate) {
                return aggregator.apply(key, value, aggregate);
            }

            @Override
            public VAgg merge(K key, VAgg aggregate, VAgg partial) {
                return merger.apply(key, aggregate, partial);
            }
        };
    }
}
