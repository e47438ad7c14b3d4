package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.kstream.ValueJoinerWithKey;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.topology.Undoable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins a stream with itself, using one store for both sides (KIP-862).
 *
 * <p>Results have the same order as with two stores: first those with the record on the left, excluding the match with
 * itself, then those with the record on the right, including it.
 *
 * <p>Confined to the task's thread.
 */
final class JoinWithSelf<K, V, VOut extends @Nullable Object>
        extends ContextualProcessor<@Nullable K, @Nullable V, @Nullable K, VOut> implements Undoable {
    private static final Logger logger = LoggerFactory.getLogger(JoinWithSelf.class);

    private final JoinBounds bounds;
    private final ValueJoinerWithKey<@Nullable K, @Nullable V, @Nullable V, VOut> joiner;
    private final String storeName;
    private @Nullable KeptRecords<K, V> store;

    JoinWithSelf(
            JoinBounds bounds,
            ValueJoinerWithKey<@Nullable K, @Nullable V, @Nullable V, VOut> joiner,
            String storeName) {
        this.bounds = bounds;
        this.joiner = joiner;
        this.storeName = storeName;
    }

    @Override
    public void init(ProcessorContext<@Nullable K, VOut> context) {
        super.init(context);
        store = KeptRecords.in(context, storeName);
    }

    @Override
    public void process(Record<@Nullable K, @Nullable V> record) {
        K key = record.key();
        V value = record.value();
        if (key == null || value == null) {
            DroppedRecords.report(logger, context(), "a record that is joined with a stream needs a key and a value");
            return;
        }
        KeptRecords<K, V> records = Objects.requireNonNull(store, "store of a join");
        Record<K, @Nullable V> keyed = record.withKey(key);
        long timestamp = record.timestamp();
        try (WindowStoreIterator<V> others =
                records.find(key, bounds.fromMs(JoinSide.LEFT, timestamp), bounds.toMs(JoinSide.LEFT, timestamp))) {
            while (others.hasNext()) {
                KeyValue<Long, V> other = others.next();
                // Skip the record itself, which is the last one stored with its timestamp.
                if (other.key != timestamp || (others.hasNext() && others.peekNextKey() == timestamp)) {
                    emit(keyed, other.key, joiner.apply(key, value, other.value));
                }
            }
        }
        try (WindowStoreIterator<V> others =
                records.find(key, bounds.fromMs(JoinSide.RIGHT, timestamp), bounds.toMs(JoinSide.RIGHT, timestamp))) {
            while (others.hasNext()) {
                KeyValue<Long, V> other = others.next();
                emit(keyed, other.key, joiner.apply(key, other.value, value));
            }
        }
    }

    private void emit(Record<K, @Nullable V> record, long otherMs, VOut result) {
        long timestamp = Math.max(record.timestamp(), otherMs);
        context().forward(new Record<>(record.key(), result, timestamp, record.headers()));
    }
}
