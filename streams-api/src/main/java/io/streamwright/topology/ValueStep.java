package io.streamwright.topology;

import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stateless operator that keeps the keys of its records. A task runs it as a {@link Processor}, which saves converting each record twice.
 * To a {@code ProcessorWrapper} it is a {@link FixedKeyProcessor}, as in Kafka Streams.
 *
 * <p>Confined to the task's thread.
 */
public abstract class ValueStep<K extends @Nullable Object, V extends @Nullable Object, VOut extends @Nullable Object>
        implements Processor<K, V, K, VOut>, FixedKeyProcessor<K, V, VOut>, Undoable {
    /** Forwards a record. Pass a copy of the input, since the children may change its headers. */
    protected Consumer<Record<K, VOut>> children = _ -> {
        throw new IllegalStateException("the processor is not initialized");
    };

    private @Nullable ProcessingContext context;

    @Override
    public final void init(ProcessorContext<K, VOut> given) {
        context = given;
        children = given::forward;
    }

    @Override
    public final void init(FixedKeyProcessorContext<K, VOut> given) {
        context = given;
        children = record -> given.forward(FixedKeyRecord.of(record));
    }

    /** Returns whether it is known to forward one record for each that it gets. */
    public boolean forwardsEachRecord() {
        return false;
    }

    protected final ProcessingContext context() {
        return Objects.requireNonNull(context, "the processor is not initialized");
    }

    @Override
    public final void process(FixedKeyRecord<K, V> record) {
        process(record.toRecord());
    }

    @Override
    public final void close() {}
}
