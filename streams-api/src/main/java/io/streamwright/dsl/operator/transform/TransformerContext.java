package io.streamwright.dsl.operator.transform;

import io.streamwright.StreamsMetrics;
import io.streamwright.errors.StreamsException;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.To;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.OperatorNotes;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The context given to a value transformer, which does not allow forwarding. Public, because programs call it by reflection.
 *
 * <p>Confined to the task's thread.
 */
public final class TransformerContext implements ProcessorContext {
    private final ProcessingContext processor;
    private CurrentRecord currentRecord = CurrentRecord.withoutRecord(0);

    private Runnable saveFields = () -> {};

    TransformerContext(ProcessingContext processor) {
        this.processor = processor;
    }

    void init(ValueTransformerWithKey<?, ?, ?> transformer) {
        saveFields = OperatorNotes.of(processor).initUserCode(transformer, () -> transformer.init(this));
    }

    /**
     * The record context of the current transformer call.
     *
     * @param origin empty if the call was not caused by a record from a topic
     */
    record CurrentRecord(long timestampMs, Headers headers, Optional<RecordMetadata> origin) {
        static CurrentRecord withoutRecord(long timestampMs) {
            return new CurrentRecord(timestampMs, new RecordHeaders(), Optional.empty());
        }
    }

    /** Calls the transformer with the given record context. */
    <K extends @Nullable Object, V, VOut> @Nullable VOut transform(
            ValueTransformerWithKey<? super K, ? super V, ? extends VOut> transformer,
            CurrentRecord work,
            K key,
            @Nullable V value) {
        OperatorNotes.of(processor).undoLog().giveUp(); // its fields may change, also in the lookup of a join
        saveFields.run();
        CurrentRecord before = currentRecord;
        currentRecord = work;
        try {
            return transformer.transform(key, value);
        } finally {
            currentRecord = before;
        }
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value) {
        throw cannotForward();
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to) {
        throw cannotForward();
    }

    private static StreamsException cannotForward() {
        return new StreamsException("a value transformer cannot forward records, as a row must keep its key: return the"
                + " new value from transform(), or use toStream() and process()");
    }

    @Override
    public void register(StateStore store, StateRestoreCallback stateRestoreCallback) {
        throw new UnsupportedOperationException("a value transformer cannot register store " + store.name()
                + ": name it in transformValues() or return its builder from the supplier's stores()");
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // the signature is Kafka Streams'
    public <S extends StateStore> S getStateStore(String name) {
        return processor.getStateStore(name);
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        return processor.schedule(interval, type, punctuating(callback));
    }

    @Override
    public Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator callback) {
        return processor.schedule(startTime, interval, type, punctuating(callback));
    }

    private Punctuator punctuating(Punctuator callback) {
        return timestamp -> {
            CurrentRecord before = currentRecord;
            currentRecord = CurrentRecord.withoutRecord(timestamp);
            try {
                callback.punctuate(timestamp);
            } finally {
                currentRecord = before;
            }
        };
    }

    @Override
    public void commit() {
        processor.commit();
    }

    @Override
    public @Nullable String topic() {
        return currentRecord.origin().map(RecordMetadata::topic).orElse(null);
    }

    @Override
    public int partition() {
        return currentRecord.origin().map(RecordMetadata::partition).orElse(-1);
    }

    @Override
    public long offset() {
        return currentRecord.origin().map(RecordMetadata::offset).orElse(-1L);
    }

    @Override
    public Headers headers() {
        return currentRecord.headers();
    }

    @Override
    public long timestamp() {
        return currentRecord.timestampMs();
    }

    @Override
    public String applicationId() {
        return processor.applicationId();
    }

    @Override
    public TaskId taskId() {
        return processor.taskId();
    }

    @Override
    public Serde<?> keySerde() {
        return processor.keySerde();
    }

    @Override
    public Serde<?> valueSerde() {
        return processor.valueSerde();
    }

    @Override
    public File stateDir() {
        return processor.stateDir();
    }

    @Override
    public StreamsMetrics metrics() {
        return processor.metrics();
    }

    @Override
    public Map<String, Object> appConfigs() {
        return processor.appConfigs();
    }

    @Override
    public Map<String, Object> appConfigsWithPrefix(String prefix) {
        return processor.appConfigsWithPrefix(prefix);
    }

    @Override
    public long currentSystemTimeMs() {
        return processor.currentSystemTimeMs();
    }

    @Override
    public long currentStreamTimeMs() {
        return processor.currentStreamTimeMs();
    }
}
