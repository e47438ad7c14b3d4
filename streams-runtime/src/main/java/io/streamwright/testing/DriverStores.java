package io.streamwright.testing;

import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.KeepsHeaders;
import io.streamwright.task.Task;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Looks up state stores for the test driver. Confined to the driver's thread. */
record DriverStores(Supplier<Collection<Task>> tasks, Supplier<Map<String, StateStore>> globals) {
    /** The kinds of store that have a getter of their own, the most specific first. */
    private static final List<BuiltIn> BUILT_IN = List.of(
            new BuiltIn(TimestampedKeyValueStore.class, "timestamped key-value store"),
            new BuiltIn(TimestampedWindowStore.class, "timestamped window store"),
            new BuiltIn(TimestampedKeyValueStoreWithHeaders.class, "key-value store with headers"),
            new BuiltIn(TimestampedWindowStoreWithHeaders.class, "window store with headers"),
            new BuiltIn(SessionStoreWithHeaders.class, "session store with headers"),
            new BuiltIn(VersionedKeyValueStore.class, "versioned key-value store"),
            new BuiltIn(ReadOnlyWindowStore.class, "window store"),
            new BuiltIn(ReadOnlySessionStore.class, "session store"),
            new BuiltIn(ReadOnlyKeyValueStore.class, "key-value store"));

    /** Returns the stores of one partition, by name. */
    Map<String, StateStore> all(int partition) {
        Map<String, StateStore> all = new LinkedHashMap<>();
        tasks.get().stream()
                .filter(task -> task.id().partition() == partition)
                .forEach(task -> all.putAll(task.stores()));
        return all;
    }

    /** Returns all stores, by name. */
    Map<String, StateStore> all() {
        Map<String, StateStore> all = new LinkedHashMap<>();
        for (Task task : tasks.get()) {
            task.stores().keySet().forEach(name -> all.computeIfAbsent(name, this::only));
        }
        all.putAll(globals.get());
        return all;
    }

    @Nullable
    StateStore of(String name, int partition) {
        return partitions(name).get(partition);
    }

    /**
     * Returns a store that has one partition; null if there is no store of that name.
     *
     * @throws IllegalArgumentException if it has several
     */
    @Nullable
    StateStore only(String name) {
        StateStore global = globals.get().get(name);
        if (global != null) {
            return global;
        }
        Map<Integer, StateStore> partitions = partitions(name);
        if (partitions.size() > 1) {
            throw new IllegalArgumentException("store " + name + " has a part for each of the partitions "
                    + partitions.keySet() + ": name the partition as the second argument");
        }
        return partitions.values().stream().findFirst().orElse(null);
    }

    private Map<Integer, StateStore> partitions(String name) {
        Map<Integer, StateStore> partitions = new TreeMap<>();
        for (Task task : tasks.get()) {
            StateStore store = task.stores().get(name);
            if (store != null) {
                partitions.put(task.id().partition(), store);
            }
        }
        return partitions;
    }

    /** Rejects a store whose type has a dedicated getter on the driver. */
    static @Nullable StateStore requireCustom(@Nullable StateStore store) {
        for (BuiltIn kind : BUILT_IN) {
            if (store != null && kind.type().isInstance(store)) {
                throw new IllegalArgumentException("Store " + store.name() + " is a " + kind.description()
                        + " and should be accessed via `" + kind.getter() + "()`");
            }
        }
        return store;
    }

    static <K, V> @Nullable KeyValueStore<K, V> keyValue(@Nullable StateStore store) {
        TimestampedKeyValueStore<K, V> timestamped = withoutHeaders(TimestampedKeyValueStore.class, store);
        if (timestamped != null) {
            return new ValuesOfTimestamped<>(timestamped);
        }
        return as(KeyValueStore.class, store);
    }

    static <K, V> @Nullable WindowStore<K, V> windows(@Nullable StateStore store) {
        TimestampedWindowStore<K, V> timestamped = withoutHeaders(TimestampedWindowStore.class, store);
        if (timestamped != null) {
            return new ValuesOfTimestampedWindows<>(timestamped);
        }
        return as(WindowStore.class, store);
    }

    /** Returns the store if it is of the given type, otherwise null. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller chooses the key and value types
    static <S extends StateStore> @Nullable S as(Class<?> type, @Nullable StateStore store) {
        return type.isInstance(store) ? (S) store : null;
    }

    /** Like {@link #as}, but shows a store that keeps headers without them. */
    @SuppressWarnings("TypeParameterUnusedInFormals") // as above
    static <S extends StateStore> @Nullable S withoutHeaders(Class<?> type, @Nullable StateStore store) {
        return as(type, store instanceof KeepsHeaders keeping ? keeping.withoutHeaders() : store);
    }

    private record BuiltIn(Class<?> type, String description) {
        String getter() {
            return "get" + type.getSimpleName().replace("ReadOnly", "");
        }
    }
}
