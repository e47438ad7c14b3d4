package io.streamwright.store;

import io.streamwright.KeyValue;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.BatchingStateRestoreCallback;
import io.streamwright.processor.CommitCallback;
import io.streamwright.processor.StateRestoreCallback;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.store.committed.CustomDirectory;
import io.streamwright.store.committed.SuppliedStoreContext;
import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the store of a user-defined {@link StoreBuilder}.
 *
 * <p>Its writes cannot be rolled back, so an abort replaces the instance. Towards the task it is backed by an ordinary
 * store: the built-in store of the same name that it wraps, or else a buffer for the changes that it logs.
 *
 * <p>Confined to the task's thread. Any thread may call {@link #instance}.
 */
final class CustomStore {

    private static final Logger LOG = LoggerFactory.getLogger(CustomStore.class);

    private final TaskStore definition;
    private final StateStoreContext task;
    private final CustomDirectory directory;
    private final Backing backing;

    // Volatile: queries read it while a rebuild replaces it.
    private volatile @Nullable StateStore instance;
    private @Nullable StateRestoreCallback restoreCallback;
    private CommitCallback commitCallback = () -> {};
    private Phase phase = Phase.CLOSED;
    private boolean wrapsBuiltIn;
    private boolean isLogged;

    CustomStore(TaskStore definition, StateStoreContext task, CustomDirectory directory, Backing backing) {
        this.definition = definition;
        this.task = task;
        this.directory = directory;
        this.backing = backing;
        this.isLogged = definition.changelog().isPresent() && (!definition.writesChangelog() || directory.isLogged());
    }

    /** Replaces the instance. Its files are deleted if {@code empty} is true or the changelog can rebuild them. */
    void open(boolean empty) {
        close();
        var context = new Context(directory.prepare(empty || isLogged));
        StateStore built = Objects.requireNonNull(
                definition.builder().build(), "the builder of store " + definition.name() + " returned null");
        instance = built;
        phase = Phase.LOADING;
        built.init(context, built);
        if (definition.writesChangelog() && restoreCallback == null && !context.standalone.isEmpty()) {
            throw new ProcessorStateException("store " + definition.name() + " wraps " + context.standalone
                    + ", which no changelog would restore:" + " give one wrapped store the name " + definition.name()
                    + ", and add the others to the topology or disable their logging");
        }
        phase = Phase.UNUSED;
    }

    /** Replaces an instance that may hold aborted writes. */
    void rebuild() {
        if (!wrapsBuiltIn && !isLogged) {
            LOG.warn(
                    "task={} store={} is recreated after an abort, but has logged no changes: it loses its heap state, and"
                            + " its files keep aborted writes. Enable logging and call StateStoreContext.logChange",
                    task.taskId(),
                    definition.name());
        }
        open(false);
    }

    StateStore instance() {
        return Objects.requireNonNull(instance);
    }

    /** Returns the user's store for a caller that may write to it, so that the next abort recreates the store. */
    StateStore use() {
        if (phase == Phase.UNUSED) {
            phase = Phase.IN_USE;
        }
        return instance();
    }

    boolean needsRebuild() {
        return phase != Phase.UNUSED;
    }

    boolean wrapsBuiltIn() {
        return wrapsBuiltIn;
    }

    /** Passes changelog records to the store's callback, unless a wrapped built-in store takes them. */
    @SuppressWarnings("NullAway") // the nullable values of restoreAll are not seen in its class file
    void restore(List<LogRecord> records) {
        if (wrapsBuiltIn || records.isEmpty()) {
            return;
        }
        StateRestoreCallback callback = requireCallback();
        markLogged();
        List<KeyValue<byte[], byte @Nullable []>> changes = new ArrayList<>();
        for (LogRecord record : records) {
            byte[] key = record.key();
            byte[] value = record.value();
            if (key != null) {
                changes.add(new KeyValue<byte[], byte @Nullable []>(key.clone(), value == null ? null : value.clone()));
            }
        }
        phase = Phase.LOADING;
        if (callback instanceof BatchingStateRestoreCallback batching) {
            batching.restoreAll(changes);
        } else {
            changes.forEach(change -> callback.restore(change.key, change.value));
        }
        phase = Phase.UNUSED;
    }

    private StateRestoreCallback requireCallback() {
        if (restoreCallback == null) {
            throw new ProcessorStateException("store " + definition.name()
                    + " cannot be restored from its changelog: call StateStoreContext.register in its init()");
        }
        return restoreCallback;
    }

    private void markLogged() {
        if (!isLogged) {
            directory.markLogged();
            isLogged = true;
        }
    }

    /** Lets the store write buffered changes into the open transaction. */
    @SuppressWarnings("deprecation") // commit() comes too late for that
    void flush() {
        instance().flush();
    }

    /** Tells the store that all its writes are committed. */
    void committed(long position) {
        instance()
                .commit(definition
                        .changelog()
                        .map(changelog -> Map.of(changelog, position))
                        .orElse(Map.of()));
        try {
            commitCallback.onCommit();
        } catch (IOException e) {
            throw new ProcessorStateException("the commit callback of store " + definition.name() + " failed", e);
        }
    }

    void close() {
        if (phase != Phase.CLOSED) {
            phase = Phase.CLOSED;
            instance().close();
        }
    }

    private enum Phase {
        /** Inside {@code init} or the restore callback, or left half loaded by their failure. */
        LOADING,
        /** Holds only committed changes. */
        UNUSED,
        /** Processors have the instance. */
        IN_USE,
        CLOSED
    }

    /** Connects a custom store to the task's transactions. */
    interface Backing {
        /** Opens a wrapped built-in store on the task's entries. */
        void adopt(TypedStore<?, ?> wrapped);

        void logChange(Bytes key, byte @Nullable [] value);
    }

    private final class Context extends SuppliedStoreContext {
        /** Wrapped stores that expect a changelog, but do not have the name that goes with it. */
        private final List<String> standalone = new ArrayList<>();

        Context(File stateDir) {
            super(task, stateDir);
        }

        @Override
        public void register(StateStore store, StateRestoreCallback callback) {
            if (!(callback instanceof TypedStore.Registration builtIn)) {
                restoreCallback = callback;
            } else if (builtIn.store().name().equals(definition.name())) {
                backing.adopt(builtIn.store());
                wrapsBuiltIn = true;
            } else if (builtIn.store().spec().loggingEnabled()) {
                standalone.add(builtIn.store().name());
            }
        }

        @Override
        public void register(StateStore store, StateRestoreCallback callback, CommitCallback onCommit) {
            register(store, callback);
            commitCallback = Objects.requireNonNullElse(onCommit, () -> {});
        }

        @Override
        public void logChange(byte[] key, byte @Nullable [] value) {
            if (wrapsBuiltIn) {
                throw new IllegalStateException(
                        "store " + definition.name() + " wraps a built-in store, which already logs its changes");
            }
            if (phase == Phase.IN_USE && definition.writesChangelog()) {
                requireCallback();
                markLogged();
                backing.logChange(Bytes.wrap(key.clone()), value == null ? null : value.clone());
            }
        }
    }
}
