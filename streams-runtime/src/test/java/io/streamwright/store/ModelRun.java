package io.streamwright.store;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.StoreBuilder;
import io.streamwright.store.changelog.RestoreProgress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * Takes a logged store and its model through transactions and restarts.
 *
 * @param <S> the store
 * @param <C> its expected content, which must be immutable
 */
abstract class ModelRun<S extends StateStore, C> implements AutoCloseable {
    static final String STORE = "store";

    private static final TopicPartition CHANGELOG = TaskSetup.changelogOf(STORE);

    S store;
    C current;

    private final Path directory = InMemoryTempDir.create();
    private final TaskSetup setup;
    private final FakeLog log = new FakeLog().recordsPerPoll(4);
    private final List<Runnable> sealedRecords = new ArrayList<>();
    private TaskStores stores;
    private C committed;
    private C sealed;
    private int writes;
    private long logged;

    ModelRun(StoreBuilder<?> builder, boolean evicts, C empty) throws IOException {
        setup = new TaskSetup(directory)
                .evictingIf(evicts)
                .flushLimits(TaskSetup.TINY_FLUSH_LIMITS)
                .logged(builder);
        committed = empty;
        current = empty;
        log.partition(CHANGELOG);
        open();
    }

    /** Compares the whole store with the model. */
    abstract void checkAll();

    /** Returns a value that no earlier write has had. */
    final String nextValue() {
        return "v" + writes++;
    }

    final void seal() {
        if (sealed == null) {
            stores.writeChanges((partition, timestamp, key, value, _) ->
                    sealedRecords.add(() -> log.partition(partition).record(key, value, timestamp)));
            stores.seal();
            sealed = current;
        }
    }

    final void commit() {
        if (sealed != null) {
            sealedRecords.forEach(Runnable::run);
            logged += sealedRecords.size();
            Map<TopicPartition, Long> next = new HashMap<>();
            if (!sealedRecords.isEmpty()) {
                next.put(CHANGELOG, logged);
                log.partition(CHANGELOG).invisible();
                logged++;
            }
            sealedRecords.clear();
            stores.commit(next);
            committed = sealed;
            sealed = null;
        }
    }

    final void commitAtOnce() {
        commit();
        seal();
        commit();
    }

    final void rollback() {
        stores.rollback();
        forgetUncommitted();
    }

    final void restart() {
        stores.close();
        forgetUncommitted();
        open();
    }

    final void restoreFromScratch() {
        rollback();
        stores.reset(STORE);
        restore();
    }

    private void forgetUncommitted() {
        sealedRecords.clear();
        sealed = null;
        current = committed;
    }

    private void open() {
        stores = setup.open();
        restore();
        store = TaskSetup.store(stores, STORE);
    }

    private void restore() {
        try (SingleRestore process = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            while (!process.step()) {}
        }
    }

    @Override
    public final void close() throws IOException {
        try (var _ = stores) {
            checkAll();
        } finally {
            MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
