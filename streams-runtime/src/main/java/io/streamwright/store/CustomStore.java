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
 * Integrates a store built by a user-defined {@link StoreBuilder} with its task's transactions and changelog.
 *
 * <p>The user's store cannot roll back writes, so an abort closes it and builds a new instance. The task commits its
 * changes through an ordinary store: the built-in store of the same name that it wraps, or else a buffer for the
 * changes that it logs.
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

    /**
     * Builds and initializes a new instance of the user's store, closing any previous one. Its files are deleted first
     * if {@code empty} is true or the changelog can rebuild them.
     */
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

    /** Closes and recreates the user's store after an abort, because it may hold aborted writes. */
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

    /**
     * Passes changelog records to the restore callback of the user's store. Does nothing if that store wraps a built-in
     * store, which is restored directly.
     */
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

    /**
     * Tells the user's store and its commit callback that all its writes are committed.
     *
     * @param position the next changelog offset after those writes
     */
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
        /**
         * The user's store is running {@code init} or its restore callback, or was left partly loaded because one of
         * them failed.
         */
        LOADING,
        /**
         * The user's store has not been given to processors since it was loaded, so it holds only committed changes.
         */
        UNUSED,
        /** The user's store has been given to processors, so it may hold uncommitted writes. */
        IN_USE,
        CLOSED
    }

    /** Connects a custom store to the task's transactions. */
    interface Backing {
        /**
         * Opens the built-in store that a custom store wraps, so that its writes take part in the task's transactions
         * and changelog.
         */
        void adopt(TypedStore<?, ?> wrapped);

        void logChange(Bytes key, byte @Nullable [] value);
    }

    private final class Context extends SuppliedStoreContext {
        /**
         * The names of wrapped built-in stores that have logging enabled but get no changelog, because their name
         * differs from the custom store's.
         */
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
