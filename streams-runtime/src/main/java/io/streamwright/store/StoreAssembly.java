package io.streamwright.store;

import io.streamwright.DslStoreFormat;
import io.streamwright.errors.TaskCorruptedException;
import io.streamwright.loop.Owner;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.BuiltInLruStore;
import io.streamwright.state.spec.BuiltInVersionedStore;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.CustomDirectory;
import io.streamwright.store.committed.InMemoryStorage;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.PersistentStorageProvider;
import io.streamwright.store.committed.PositionStorage;
import io.streamwright.store.committed.RowTime;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.SuppliedEntries;
import io.streamwright.store.committed.SuppliedKeyValues;
import io.streamwright.store.committed.SuppliedStorage;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.memory.StateMemory;
import io.streamwright.store.memory.TieredStorage;
import io.streamwright.store.records.RecordKeys;
import io.streamwright.store.records.WaitingRecords;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.versioned.SuppliedVersions;
import io.streamwright.store.versioned.VersionedKeys;
import io.streamwright.store.versioned.VersionedStore;
import io.streamwright.store.view.SharedBytes;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.TaskView;
import io.streamwright.store.view.ViewedStore;
import io.streamwright.store.window.KeyForm;
import io.streamwright.store.window.SuppliedWindows;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.store.window.WindowsSpec;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the stores of a task from their definitions.
 *
 * <p>Confined to the task's thread.
 */
final class StoreAssembly {
    private static final Logger LOG = LoggerFactory.getLogger(StoreAssembly.class);

    private final TaskStoresOptions options;
    private final Owner owner;
    private final List<CommittedStorage> storages;
    private final TaskView view;
    private final SpillArea spills;

    private @Nullable CommittedStorage persistent;
    private @Nullable CommittedStorage inMemory;

    private StoreAssembly(
            TaskStoresOptions options, Owner owner, List<CommittedStorage> storages, TaskView view, SpillArea spills) {
        this.spills = spills;
        this.view = view;
        this.options = options;
        this.owner = owner;
        this.storages = storages;
    }

    /**
     * Opens a task's stores and their storage backends, such as RocksDB.
     *
     * @param owner checks that only the task's thread uses the stores
     * @param storages receives each backend as soon as it is open, so that the caller can close it after a failure
     * @param stores receives the stores by name
     * @param customs receives the stores of user-defined builders by name
     * @param view receives the stores, for queries from other threads
     */
    static void assemble(
            TaskStoresOptions options,
            Owner owner,
            List<CommittedStorage> storages,
            Map<String, OpenStore> stores,
            Map<String, CustomStore> customs,
            TaskView view,
            SpillArea spills) {
        StoreAssembly assembly = new StoreAssembly(options, owner, storages, view, spills);
        if (options.stores().stream().anyMatch(TaskStore::isUserDefined)) {
            // The database locks the task directory. Opening such a store clears it, so its last owner must be gone.
            assembly.persistent();
        }
        for (TaskStore definition : options.stores()) {
            if (stores.containsKey(definition.name())) {
                throw new ConfigException(
                        "task " + options.taskId() + " has two stores named " + definition.name() + ": rename one");
            }
            if (definition.builder() instanceof SpecifiedStoreBuilder<?> builder) {
                OpenStore store = assembly.open(definition, builder.spec());
                stores.put(store.name(), store);
                assembly.publish(store, store.typed().viewFactory());
            } else {
                assembly.openCustom(definition, stores, customs);
            }
        }
    }

    private void publish(OpenStore store, Function<StoreBytes, StateStore> forQueries) {
        view.add(new ViewedStore(
                store.name(),
                store.definition().changelog(),
                serdeTopic(store.definition(), options.context()),
                store.storage().store(store.name()),
                store.bytes(),
                store.bytes()::pendingWrites,
                forQueries));
    }

    private void openCustom(TaskStore definition, Map<String, OpenStore> stores, Map<String, CustomStore> customs) {
        String name = definition.name();
        var custom = new CustomStore(definition, options.context(), directory(definition), new CustomStore.Backing() {
            @Override
            public void adopt(TypedStore<?, ?> wrapped) {
                OpenStore store = stores.computeIfAbsent(name, _ -> open(definition, wrapped.spec()));
                wrapped.standAlone(null);
                wrapped.open(
                        new SharedBytes(name, store.bytes(), owner, view),
                        serdeTopic(definition, options.context()),
                        options.context());
            }

            @Override
            public void logChange(Bytes key, byte @Nullable [] value) {
                Objects.requireNonNull(stores.get(name)).bytes().put(key, value);
            }
        });
        customs.put(name, custom);
        try {
            custom.open(false);
        } catch (TaskCorruptedException e) {
            LOG.warn("store {} is corrupted, and is opened again without its files", name, e);
            custom.open(true);
        }
        publish(stores.computeIfAbsent(name, _ -> changeBuffer(definition)), _ -> custom.instance());
    }

    /**
     * Creates the buffer for the changes that a custom store logs. It writes them to the changelog at each commit and
     * then discards them.
     */
    private OpenStore changeBuffer(TaskStore definition) {
        CommittedStorage storage = opened(new PositionStorage());
        KeyValueStoreSpec<Bytes, byte[]> spec = KeyValueStoreSpec.of(
                Stores.inMemoryKeyValueStore(definition.name()),
                Serdes.Bytes(),
                Serdes.ByteArray(),
                DslStoreFormat.PLAIN);
        return open(definition, StoreKeys.PLAIN, storage, bytes(spec.name(), storage), TypedKeyValueStore.of(spec));
    }

    private CustomDirectory directory(TaskStore definition) {
        return CustomDirectory.of(options.directory(), definition.name());
    }

    private OpenStore open(TaskStore definition, StoreSpec<?> specification) {
        CustomDirectory directory = directory(definition);
        StateStoreContext context = options.context();
        return switch (specification) {
            case KeyValueStoreSpec<?, ?> spec -> {
                CommittedStorage storage = spec.custom().isPresent()
                        ? tiered(new SuppliedStorage(
                                empty -> SuppliedKeyValues.open(spec.supplier(), directory, context, empty),
                                definition.changelog()))
                        : builtInStorage(definition, spec);
                yield open(
                        definition,
                        StoreKeys.PLAIN,
                        storage,
                        rows(spec, ValueLayout.of(spec), storage),
                        TypedKeyValueStore.of(spec));
            }
            case WindowStoreSpec<?, ?> spec -> {
                CommittedStorage storage = storage(
                        definition,
                        spec,
                        empty -> SuppliedWindows.of(spec, directory.open(spec.supplier(), context, empty), empty));
                TransactionalStore bytes = bytes(spec.name(), storage);
                WindowKeys keys = WindowKeys.in(bytes, WindowsSpec.of(spec));
                yield open(definition, keys, storage, bytes, TypedWindowStore.of(spec));
            }
            case SessionStoreSpec<?, ?> spec -> {
                CommittedStorage storage = storage(
                        definition,
                        spec,
                        empty -> SuppliedWindows.of(spec, directory.open(spec.supplier(), context, empty), empty));
                TransactionalStore bytes = bytes(spec.name(), storage);
                WindowKeys keys = WindowKeys.in(bytes, WindowsSpec.of(spec));
                yield open(definition, keys, storage, bytes, TypedSessionStore.of(spec));
            }
            case BufferStoreSpec<?, ?> spec -> {
                CommittedStorage storage = spec.inMemory()
                        ? inMemory()
                        : spec.loggingEnabled() ? persistent() : emptyDatabase(directory, layout(definition, spec));
                TransactionalStore bytes = bytes(spec.name(), storage);
                StoreKeys keys = new SuppressionBuffer.Keys(spec.name());
                yield open(definition, keys, storage, bytes, new SuppressionBuffer<>(spec));
            }
            case VersionedStoreSpec<?, ?> spec -> {
                BuiltInVersionedStore supplier = VersionedStore.settings(spec);
                CommittedStorage storage = storage(
                        definition,
                        spec,
                        _ -> new SuppliedVersions(
                                directory.open(spec.supplier(), context, true), supplier.historyRetentionMs()));
                TransactionalStore bytes = bytes(spec.name(), storage);
                yield open(definition, VersionedKeys.in(bytes, supplier), storage, bytes, new VersionedStore<>(spec));
            }
            case RecordBufferSpec<?, ?> spec -> {
                CommittedStorage storage = persistent();
                TransactionalStore bytes = bytes(spec.name(), storage);
                RecordKeys keys = RecordKeys.in(bytes, spec.name());
                yield open(definition, keys, storage, bytes, new WaitingRecords<>(spec));
            }
        };
    }

    private TransactionalStore bytes(String name, CommittedStorage storage) {
        CommittedStore committed = storage.store(name);
        return new TransactionalStore(name, owner, committed, options.current(), spills, view::consumed);
    }

    private TransactionalStore rows(KeyValueStoreSpec<?, ?> spec, ValueLayout values, CommittedStorage storage) {
        if (spec.supplier() instanceof BuiltInLruStore bounded) {
            return new TransactionalStore.Bounded(
                    spec.name(),
                    owner,
                    storage.store(spec.name()),
                    bounded.maxEntries(),
                    options.current(),
                    spills,
                    view::consumed);
        }
        return spec.rowsByTime() ? timedRows(spec.name(), values, storage) : bytes(spec.name(), storage);
    }

    private TransactionalStore timedRows(String name, ValueLayout values, CommittedStorage storage) {
        return TimedRows.open(name, values, owner, storage, options.current(), spills, view::consumed);
    }

    /**
     * Wraps {@code disk} in a heap cache of committed entries, and registers the result to be closed with the task's
     * stores.
     */
    private CommittedStorage tiered(CommittedStorage disk) {
        // A task that keeps nothing in memory must not lower the budget of the others.
        StateMemory memory = options.memoryMaxBytes() == 0 ? new StateMemory() : StateMemory.PROCESS;
        return opened(new TieredStorage(
                options.taskId(), disk, memory, options.memoryMaxBytes(), options.flushLimits(), options.clock()));
    }

    private OpenStore open(
            TaskStore definition,
            StoreKeys keys,
            CommittedStorage storage,
            TransactionalStore bytes,
            TypedStore<?, ?> store) {
        store.open(bytes, serdeTopic(definition, options.context()), options.context());

        return new OpenStore(
                definition,
                layout(definition, store.spec()),
                keys,
                storage,
                bytes,
                store,
                new Checkpointer(definition, storage));
    }

    /**
     * Creates a store of the same type as {@code store} that reads from {@code bytes}.
     *
     * @param reader provides the default serdes
     */
    static StateStore viewOf(OpenStore store, StoreBytes bytes, StateStoreContext reader) {
        TypedStore<?, ?> other = store.typed().unopenedCopy();
        other.open(bytes, serdeTopic(store.definition(), reader), reader);
        return other;
    }

    private static StoreLayout layout(TaskStore definition, StoreSpec<?> spec) {
        return new StoreLayout(
                definition.name(),
                ValueLayout.of(spec),
                definition.changelog(),
                definition.writesChangelog(),
                entries -> convertibleRows(spec, entries));
    }

    /** Key-value stores have no metadata. Versioned stores have theirs under the same key as window stores. */
    private static Optional<KeyRange> convertibleRows(StoreSpec<?> spec, CommittedStore entries) {
        byte[] metadata = entries.get(WindowHeader.KEY);
        if (spec instanceof KeyValueStoreSpec<?, ?> rows) {
            // With the timestamp -1, rows with a time to live would not expire.
            return metadata == null && !rows.rowsByTime() ? Optional.of(KeyRange.ALL) : Optional.empty();
        }
        KeyForm form = spec instanceof SessionStoreSpec<?, ?> ? KeyForm.SESSION : KeyForm.WINDOW;
        return metadata != null && WindowHeader.hasForm(metadata, form)
                ? Optional.of(new KeyRange(null, WindowHeader.KEY))
                : Optional.empty();
    }

    private CommittedStorage storage(TaskStore definition, StoreSpec<?> spec, SuppliedEntries.Opener supplied) {
        return spec.location().isPresent()
                ? builtInStorage(definition, spec)
                : opened(new SuppliedStorage(supplied, definition.changelog()));
    }

    private CommittedStorage builtInStorage(TaskStore definition, StoreSpec<?> spec) {
        if (spec.location().orElseThrow() == StoreLocation.IN_MEMORY) {
            return inMemory();
        }
        // A wrapped store is discovered only when its wrapper is initialized, too late for the task's database.
        return definition.builder() instanceof SpecifiedStoreBuilder
                ? persistent()
                : database(directory(definition).wrapped(), List.of(layout(definition, spec)));
    }

    private CommittedStorage persistent() {
        if (persistent == null) {
            List<StoreLayout> layouts = new ArrayList<>();
            for (TaskStore store : options.stores()) {
                if (store.builder() instanceof SpecifiedStoreBuilder<?> builder
                        && builder.spec().location().equals(Optional.of(StoreLocation.PERSISTENT))) {
                    layouts.add(layout(store, builder.spec()));
                    if (builder.spec() instanceof KeyValueStoreSpec<?, ?> rows && rows.rowsByTime()) {
                        layouts.add(new StoreLayout(
                                RowTime.indexOf(store.name()), ValueLayout.PLAIN, Optional.empty(), false));
                    }
                }
            }
            persistent = database(options.directory(), layouts);
        }
        return persistent;
    }

    /**
     * Opens a database for a store that may spill to disk, but starts empty. Without a changelog, the disk is behind
     * after a crash, and a suppression buffer would emit its updates again.
     */
    private CommittedStorage emptyDatabase(CustomDirectory directory, StoreLayout layout) {
        CommittedStorage storage = database(directory.root().resolve("spilled"), List.of(layout));
        storage.reset(layout.name());
        return storage;
    }

    private CommittedStorage database(Path directory, List<StoreLayout> layouts) {
        CommittedStorage storage = tiered(PersistentStorageProvider.installed()
                .open(
                        options.taskId(),
                        directory,
                        layouts,
                        options.flushLimits(),
                        options.context().appConfigs()));
        spills.open();
        return storage;
    }

    private CommittedStorage inMemory() {
        CommittedStorage storage = inMemory;
        if (storage == null) {
            storage = opened(new InMemoryStorage());
            inMemory = storage;
        }
        return storage;
    }

    private CommittedStorage opened(CommittedStorage storage) {
        storages.add(storage);
        return storage;
    }

    private static String serdeTopic(TaskStore definition, StateStoreContext context) {
        return definition
                .serdeTopic()
                .orElseGet(() -> context.applicationId() + "-" + definition.name() + "-changelog");
    }
}
