package io.streamwright.runtime.query;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.KeyValue;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.loop.Causes;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.query.UnwrappedValue;
import io.streamwright.store.view.TaskView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.DoubleDeserializer;
import org.apache.kafka.common.serialization.FloatDeserializer;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.ShortDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.UUIDDeserializer;
import org.jspecify.annotations.Nullable;

/** Looks up a key that is given as text in the local partitions of any kind of store. Thread-safe. */
public record KeyLookup(StoreQueries queries, String applicationId, Supplier<@Nullable Serde<?>> defaultKeySerde) {
    private static final Map<Class<?>, Function<String, Object>> PARSERS = Map.of(
            StringDeserializer.class, text -> text,
            LongDeserializer.class, Long::valueOf,
            IntegerDeserializer.class, Integer::valueOf,
            ShortDeserializer.class, Short::valueOf,
            DoubleDeserializer.class, Double::valueOf,
            FloatDeserializer.class, Float::valueOf,
            UUIDDeserializer.class, UUID::fromString);

    /**
     * Returns up to {@code limit} committed entries of the key, the newest windows of each partition first.
     *
     * @throws IllegalArgumentException if the text is not a key of the store, or the store has no look-up by key
     */
    public List<Entry> find(String store, String keyText, int limit, RoutedQueries routed) {
        Object key = parse(store, keyText);
        List<Entry> found = new ArrayList<>();
        boolean asksPeers = !routed.peers().isEmpty() && !queries.isGlobal(store);
        for (TaskView view :
                asksPeers && !routed.hasTaskOf(store) ? List.<TaskView>of() : queries.views(store, null, false)) {
            int room = limit - found.size();
            if (room > 0) {
                found.addAll(view.ask(store, false, opened -> read(view.task(), opened, key, room))
                        .value());
            }
        }
        return found.isEmpty() && asksPeers
                ? routed.entries(store, key).stream().limit(limit).toList()
                : found;
    }

    private Object parse(String store, String text) {
        if (!(queries.required(store).builder() instanceof SpecifiedStoreBuilder<?> builder)) {
            throw new IllegalArgumentException("store " + store + " is a custom store, whose key serde is not known");
        }
        Serde<?> own = builder.spec().keySerde();
        Serde<?> serde = own == null ? defaultKeySerde.get() : own;
        if (serde == null) {
            throw new IllegalArgumentException("store " + store + " has no key serde");
        }
        Deserializer<?> deserializer = serde.deserializer();
        String refusal = "the text is not a key of store " + store + ", whose keys are read by "
                + deserializer.getClass().getName();
        Function<String, Object> parser = PARSERS.get(deserializer.getClass());
        Object key;
        try {
            key = parser == null
                    ? deserializer.deserialize(applicationId + "-" + store + "-changelog", text.getBytes(UTF_8))
                    : parser.apply(text);
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(refusal + ": " + Causes.message(e), e);
        }
        if (key == null) {
            throw new IllegalArgumentException(refusal);
        }
        return key;
    }

    @SuppressWarnings("unchecked") // The key comes from the store's own serde.
    private static List<Entry> read(TaskId task, StateStore store, Object key, int limit) {
        if (store instanceof ReadOnlyKeyValueStore<?, ?>) {
            return entry(task, ((ReadOnlyKeyValueStore<Object, ?>) store).get(key), Optional.empty());
        }
        if (store instanceof VersionedKeyValueStore<?, ?>) {
            return entry(task, ((VersionedKeyValueStore<Object, ?>) store).get(key), Optional.empty());
        }
        if (store instanceof ReadOnlyWindowStore<?, ?>) {
            Instant last = Instant.ofEpochMilli(Long.MAX_VALUE);
            var windows = (ReadOnlyWindowStore<Object, Object>) store;
            return entries(task, windows.backwardFetch(key, key, Instant.EPOCH, last), limit);
        }
        if (store instanceof ReadOnlySessionStore<?, ?>) {
            return entries(task, ((ReadOnlySessionStore<Object, Object>) store).backwardFetch(key), limit);
        }
        throw new IllegalArgumentException("store " + store.name() + " is a buffer, which has no look-up by key");
    }

    private static List<Entry> entries(TaskId task, KeyValueIterator<Windowed<Object>, Object> windows, int limit) {
        try (windows) {
            List<Entry> entries = new ArrayList<>();
            while (entries.size() < limit && windows.hasNext()) {
                KeyValue<Windowed<Object>, Object> next = windows.next();
                entries.addAll(entry(task, next.value, Optional.of(next.key.window())));
            }
            return entries;
        }
    }

    /** Returns the entry for a stored value; none if the value is null. */
    private static List<Entry> entry(TaskId task, @Nullable Object stored, Optional<Window> window) {
        UnwrappedValue parts = UnwrappedValue.of(stored);
        Object value = parts.value();
        return value == null ? List.of() : List.of(new Entry(task, value, parts.timestampMs(), window));
    }

    /** A value of the key, with the task that has it. */
    public record Entry(TaskId task, Object value, OptionalLong timestampMs, Optional<Window> window) {}
}
