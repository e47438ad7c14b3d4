package io.streamwright.dsl.operator.stateless;

import io.streamwright.kstream.ValueMapperWithKey;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.FixedKeyRecord;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Implements {@code KStream.flatMapValues}. */
public final class FlatMapRecordValues<
                K extends @Nullable Object, V extends @Nullable Object, VOut extends @Nullable Object>
        extends ContextualFixedKeyProcessor<K, V, VOut> {
    private final ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper;

    private FlatMapRecordValues(ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper) {
        this.mapper = mapper;
    }

    public static <K extends @Nullable Object, V extends @Nullable Object, VOut extends @Nullable Object>
            FixedKeyProcessorSupplier<K, V, VOut> with(
                    ValueMapperWithKey<? super K, ? super V, ? extends Iterable<? extends VOut>> mapper) {
        return () -> new FlatMapRecordValues<K, V, VOut>(mapper);
    }

    @Override
    public void process(FixedKeyRecord<K, V> record) {
        Iterable<? extends VOut> made = Objects.requireNonNull(
                mapper.apply(record.key(), record.value()),
                "a mapper of flatMapValues() returned null: return an empty list to drop the record");
        for (VOut value : made) {
            context().forward(record.withValue(value));
        }
    }
}
