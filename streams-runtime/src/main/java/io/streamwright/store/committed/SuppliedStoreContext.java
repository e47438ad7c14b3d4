package io.streamwright.store.committed;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.CommitCallback;
import io.streamwright.processor.RecordContext;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.RecordMetadata;
import java.io.File;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;

/**
 * The context passed to a user-supplied bytes store. It accepts but ignores restore callbacks, since the store is
 * restored through {@code put}.
 */
public class SuppliedStoreContext implements FullStoreContext {

    private final StateStoreContext task;
    private final File stateDir;

    protected SuppliedStoreContext(StateStoreContext task, File stateDir) {
        this.task = task;
        this.stateDir = stateDir;
    }

    @Override
    public String applicationId() {
        return task.applicationId();
    }

    @Override
    public TaskId taskId() {
        return task.taskId();
    }

    @Override
    public Optional<RecordMetadata> recordMetadata() {
        return task.recordMetadata();
    }

    @Override
    public Serde<?> keySerde() {
        return task.keySerde();
    }

    @Override
    public Serde<?> valueSerde() {
        return task.valueSerde();
    }

    @Override
    public StreamsMetrics metrics() {
        return task.metrics();
    }

    @Override
    public File stateDir() {
        return stateDir;
    }

    @Override
    public void register(StateStore store, StateRestoreCallback restoreCallback) {
        // Restored through put, like every write of a commit.
    }

    @Override
    public void register(StateStore store, StateRestoreCallback restoreCallback, CommitCallback commitCallback) {
        // Restored through put. The store holds only committed entries, so it needs no commit callback.
    }

    @Override
    public Map<String, Object> appConfigs() {
        return task.appConfigs();
    }

    @Override
    public Map<String, Object> appConfigsWithPrefix(String prefix) {
        return task.appConfigsWithPrefix(prefix);
    }

    @Override
    public RecordContext recordContext() {
        return full().recordContext();
    }

    @Override
    public void commit() {
        full().commit();
    }

    @Override
    public long currentSystemTimeMs() {
        return full().currentSystemTimeMs();
    }

    @Override
    public long currentStreamTimeMs() {
        return full().currentStreamTimeMs();
    }

    private FullStoreContext full() {
        if (task instanceof FullStoreContext full) {
            return full;
        }
        throw new UnsupportedOperationException("this store belongs to no task: test it with TopologyTestDriver");
    }
}
