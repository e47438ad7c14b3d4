package io.streamwright.task.graph;

import com.google.common.base.Suppliers;
import io.streamwright.StreamsMetrics;
import io.streamwright.processor.CommitCallback;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.store.KeyWatch;
import io.streamwright.store.StoreSerdes;
import io.streamwright.store.committed.FullStoreContext;
import io.streamwright.topology.SerdeFactory;
import java.io.File;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The context passed to a task's stores and deserialization handlers, and the base of its processors' contexts. Public,
 * because programs call it by reflection.
 *
 * <p>Confined to the task's thread.
 */
public class TaskWideContext implements FullStoreContext, KeyWatch.Source, StoreSerdes.Defaults {
    final TaskContext task;

    // Each node has a context, and so its own default serdes.
    private final Supplier<Serde<?>> keySerde = Suppliers.memoize(this::newKeySerde);
    private final Supplier<Serde<?>> valueSerde = Suppliers.memoize(this::newValueSerde);

    TaskWideContext(TaskContext task) {
        this.task = task;
    }

    @Override
    public Map<String, KeyWatch> keyWatches() {
        return task.environment().keyWatches();
    }

    @Override
    public boolean isRestoring() {
        return !task.stores().view().isCurrent();
    }

    @Override
    public String applicationId() {
        return task.environment().applicationId();
    }

    @Override
    public TaskId taskId() {
        return task.environment().taskId();
    }

    @Override
    public Serde<?> keySerde() {
        return keySerde.get();
    }

    @Override
    public Serde<?> newKeySerde() {
        return task.environment().requiredKeySerde();
    }

    @Override
    public Serde<?> newValueSerde() {
        return task.environment().requiredValueSerde();
    }

    @Override
    public SerdeFactory keySerdeFactory() {
        return task.environment().newKeySerde();
    }

    @Override
    public Serde<?> valueSerde() {
        return valueSerde.get();
    }

    @Override
    public StreamsMetrics metrics() {
        return task.environment().metrics();
    }

    @Override
    public File stateDir() {
        return task.environment().stateDirectory();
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
    public Map<String, Object> appConfigs() {
        return new LinkedHashMap<>(task.environment().configs());
    }

    @Override
    public long currentStreamTimeMs() {
        return task.time().streamTime();
    }

    @Override
    public Optional<RecordMetadata> recordMetadata() {
        return task.cursor().recordMetadata();
    }

    @Override
    public RecordSnapshot recordContext() {
        return new RecordSnapshot(task.cursor(), task::declaredName);
    }

    /** Returns the source, processor or sink that is running; null if none is. */
    public @Nullable GraphNode currentNode() {
        return task.cursor().node();
    }

    @Override
    public void commit() {
        task.requestCommit();
    }

    @Override
    public void register(StateStore store, StateRestoreCallback restoreCallback) {
        throw new UnsupportedOperationException(
                "store " + store.name() + " can register only with the context that is passed to its init()");
    }

    @Override
    public void register(StateStore store, StateRestoreCallback restoreCallback, CommitCallback commitCallback) {
        register(store, restoreCallback);
    }
}
