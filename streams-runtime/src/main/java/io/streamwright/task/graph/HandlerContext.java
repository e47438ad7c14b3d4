package io.streamwright.task.graph;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.To;
import io.streamwright.task.fault.FaultContext;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** The {@link ProcessorContext} of a deprecated deserialization handler: metadata, without stores or output. */
record HandlerContext(TaskContext task, FaultContext failed) implements ProcessorContext {

    @Override
    public String applicationId() {
        return task.environment().applicationId();
    }

    @Override
    public TaskId taskId() {
        return failed.taskId();
    }

    @Override
    public Serde<?> keySerde() {
        return task.environment().requiredKeySerde();
    }

    @Override
    public Serde<?> valueSerde() {
        return task.environment().requiredValueSerde();
    }

    @Override
    public File stateDir() {
        return task.environment().stateDirectory();
    }

    @Override
    public StreamsMetrics metrics() {
        return task.environment().metrics();
    }

    @Override
    public Map<String, Object> appConfigs() {
        return task.environment().configs();
    }

    @Override
    public Map<String, Object> appConfigsWithPrefix(String prefix) {
        return task.environment().configsWithPrefix(prefix);
    }

    @Override
    public long currentSystemTimeMs() {
        return task.environment().clock().nowMs();
    }

    @Override
    public long currentStreamTimeMs() {
        return task.time().streamTime();
    }

    @Override
    public @Nullable String topic() {
        return failed.topic();
    }

    @Override
    public int partition() {
        return failed.partition();
    }

    @Override
    public long offset() {
        return failed.offset();
    }

    @Override
    public Headers headers() {
        return failed.headers();
    }

    @Override
    public long timestamp() {
        return failed.timestamp();
    }

    @Override
    public void commit() {
        task.requestCommit();
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the signature is Kafka Streams'
    @Override
    public <S extends StateStore> S getStateStore(String name) {
        throw unsupported();
    }

    @Override
    public void register(StateStore store, StateRestoreCallback callback) {
        throw unsupported();
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        throw unsupported();
    }

    @Override
    public Cancellable schedule(Instant start, Duration interval, PunctuationType type, Punctuator callback) {
        throw unsupported();
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value) {
        throw unsupported();
    }

    @Override
    public <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException(
                "a deserialization handler cannot forward, schedule or use stores: return dead letters from handleError");
    }
}
