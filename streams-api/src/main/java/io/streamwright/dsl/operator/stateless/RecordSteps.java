package io.streamwright.dsl.operator.stateless;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.Change;
import io.streamwright.kstream.ForeachAction;
import io.streamwright.kstream.KeyValueMapper;
import io.streamwright.kstream.ValueMapperWithKey;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.topology.FansOut;
import io.streamwright.topology.Undoable;
import io.streamwright.topology.ValueStep;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Supplies the processors that apply one function to each record of a stream. */
public final class RecordSteps {
    private RecordSteps() {}

    /** Forwards records unchanged, at a merge or at the start of a branch. */
    public static <K extends @Nullable Object, V extends @Nullable Object> ProcessorSupplier<K, V, K, V> pass() {
        return () -> new Step<K, V, K, V>() {
            @Override
            public void process(Record<K, V> record) {
                context().forward(record);
            }
        };
    }

    /** Implements {@code KStream.peek}. */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyProcessorSupplier<K, V, V> peek(
            ForeachAction<? super K, ? super V> action) {
        return () -> new ValueStep<K, V, V>() {
            @Override
            public void process(Record<K, V> record) {
                action.apply(record.key(), record.value());
                children.accept(record.withValue(record.value()));
            }

            @Override
            public boolean forwardsEachRecord() {
                return true;
            }
        };
    }

    /** Implements the terminal operations {@code KStream.foreach} and {@code print}. */
    public static <K extends @Nullable Object, V extends @Nullable Object> ProcessorSupplier<K, V, Void, Void> visit(
            ForeachAction<? super K, ? super V> action) {
        return () -> new Step<K, V, Void, Void>() {
            @Override
            public void process(Record<K, V> record) {
                action.apply(record.key(), record.value());
            }
        };
    }

    /** Gives each record the key that the selector returns. */
    public static <K extends @Nullable Object, V extends @Nullable Object, KOut extends @Nullable Object>
            ProcessorSupplier<K, V, KOut, V> selectKey(KeyValueMapper<? super K, ? super V, ? extends KOut> selector) {
        return () -> new Step<K, V, KOut, V>() {
            @Override
            public void process(Record<K, V> record) {
                KOut key = selector.apply(record.key(), record.value());
                context().forward(record.withKey(key));
            }
        };
    }

    /** Gives each record the value that the mapper returns. */
    public static <K extends @Nullable Object, V extends @Nullable Object, VOut extends @Nullable Object>
            FixedKeyProcessorSupplier<K, V, VOut> mapValues(
                    ValueMapperWithKey<? super K, ? super V, ? extends VOut> mapper) {
        return () -> new ValueStep<K, V, VOut>() {
            @Override
            public void process(Record<K, V> record) {
                VOut value = mapper.apply(record.key(), record.value());
                children.accept(record.withValue(value));
            }

            @Override
            public boolean forwardsEachRecord() {
                return true;
            }
        };
    }

    /** Implements {@code KTable.toStream}. */
    @SuppressWarnings("NullAway") // it does not see the nullable type argument in the result of the lambda
    public static <K, V> FixedKeyProcessorSupplier<K, Change<V>, @Nullable V> newValues() {
        return () -> new ValueStep<K, Change<V>, @Nullable V>() {
            @Override
            public void process(Record<K, Change<V>> record) {
                children.accept(record.<@Nullable V>withValue(record.value().newValue()));
            }
        };
    }

    /** Implements {@code KStream.map}. */
    public static <
                    K extends @Nullable Object,
                    V extends @Nullable Object,
                    KOut extends @Nullable Object,
                    VOut extends @Nullable Object>
            ProcessorSupplier<K, V, KOut, VOut> map(
                    KeyValueMapper<? super K, ? super V, ? extends KeyValue<? extends KOut, ? extends VOut>> mapper) {
        return () -> new Step<K, V, KOut, VOut>() {
            @Override
            public void process(Record<K, V> record) {
                KeyValue<? extends KOut, ? extends VOut> made = Objects.requireNonNull(
                        mapper.apply(record.key(), record.value()),
                        "a mapper of map() returned null: return a pair, and filter records that are not wanted");
                context().forward(record.<KOut>withKey(made.key).<VOut>withValue(made.value));
            }
        };
    }

    /** Implements {@code KStream.flatMapValues}. */
    public static <K extends @Nullable Object, V extends @Nullable Object, VOut extends @Nullable Object>
            FixedKeyProcessorSupplier<K, V, VOut> flatMapValues(
                    ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper) {
        final class FlatMapValues extends ValueStep<K, V, VOut> implements FansOut {
            @Override
            public void process(Record<K, V> record) {
                Iterable<? extends VOut> made = Objects.requireNonNull(
                        mapper.apply(record.key(), record.value()),
                        "a mapper of flatMapValues() returned null: return an empty list to drop the record");
                for (VOut value : made) {
                    children.accept(record.withValue(value));
                }
            }
        }
        return FlatMapValues::new;
    }

    /** Implements {@code KStream.flatMap}. */
    public static <
                    K extends @Nullable Object,
                    V extends @Nullable Object,
                    KOut extends @Nullable Object,
                    VOut extends @Nullable Object>
            ProcessorSupplier<K, V, KOut, VOut> flatMap(
                    KeyValueMapper<
                                    ? super K,
                                    ? super V,
                                    ? extends Iterable<? extends KeyValue<? extends KOut, ? extends VOut>>>
                            mapper) {
        final class FlatMap extends Step<K, V, KOut, VOut> implements FansOut {
            @Override
            public void process(Record<K, V> record) {
                Iterable<? extends KeyValue<? extends KOut, ? extends VOut>> made = Objects.requireNonNull(
                        mapper.apply(record.key(), record.value()),
                        "a mapper of flatMap() returned null: return an empty list to drop the record");
                for (KeyValue<? extends KOut, ? extends VOut> pair : made) {
                    context()
                            .forward(
                                    new Record<KOut, VOut>(pair.key, pair.value, record.timestamp(), record.headers()));
                }
            }
        }
        return FlatMap::new;
    }

    private abstract static class Step<
                    K extends @Nullable Object,
                    V extends @Nullable Object,
                    KOut extends @Nullable Object,
                    VOut extends @Nullable Object>
            extends ContextualProcessor<K, V, KOut, VOut> implements Undoable {}
}
