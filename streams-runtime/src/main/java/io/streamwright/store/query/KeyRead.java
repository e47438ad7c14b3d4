package io.streamwright.store.query;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.VersionedRecordIterator;
import io.streamwright.state.WindowStore;
import io.streamwright.state.WindowStoreIterator;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A read of one serialized key, within an inclusive range of time if its kind has one. */
public record KeyRead(Kind kind, byte[] key, long fromMs, long toMs) {
    private static final int MAX_RESULT_BYTES = 16 << 20;

    /** Covers an entry's times and length. */
    private static final int ENTRY_OVERHEAD_BYTES = 20;

    /**
     * Reads a store whose serdes pass bytes through.
     *
     * @throws InvalidStateStoreException if the store is of another kind, or the result is too large
     */
    public List<KeyEntry> from(StateStore store) {
        return switch (kind) {
            case VALUE -> value(store);
            case WINDOWS -> windows(store);
            case VERSIONS -> versions(store);
        };
    }

    @SuppressWarnings("unchecked") // The keys are bytes.
    private List<KeyEntry> value(StateStore store) {
        Object value;
        if (store instanceof ReadOnlyKeyValueStore<?, ?>) {
            value = ((ReadOnlyKeyValueStore<byte[], ?>) store).get(key);
        } else if (store instanceof VersionedKeyValueStore<?, ?>) {
            value = ((VersionedKeyValueStore<byte[], ?>) store).get(key);
        } else {
            throw isNot(store, "key-value or versioned");
        }
        return collect(
                store,
                Optional.ofNullable(value).stream().iterator(),
                found -> KeyEntry.of(found, KeyEntry.NO_TIME, KeyEntry.NO_TIME));
    }

    @SuppressWarnings("unchecked") // as above
    private List<KeyEntry> windows(StateStore store) {
        if (store instanceof WindowStore<?, ?>) {
            try (WindowStoreIterator<Object> windows = ((WindowStore<byte[], Object>) store).fetch(key, fromMs, toMs)) {
                return collect(store, windows, window -> KeyEntry.of(window.value, window.key, KeyEntry.NO_TIME));
            }
        }
        if (store instanceof SessionStore<?, ?>) {
            try (KeyValueIterator<Windowed<byte[]>, Object> sessions =
                    ((SessionStore<byte[], Object>) store).findSessions(key, fromMs, toMs)) {
                return collect(store, sessions, session -> {
                    Window window = session.key.window();
                    return KeyEntry.of(session.value, window.start(), window.end());
                });
            }
        }
        throw isNot(store, "window or session");
    }

    @SuppressWarnings("unchecked") // as above
    private List<KeyEntry> versions(StateStore store) {
        if (!(store instanceof VersionHistory<?, ?>)) {
            throw isNot(store, "versioned");
        }
        try (VersionedRecordIterator<Object> versions =
                ((VersionHistory<byte[], Object>) store).versions(key, fromMs, toMs, true)) {
            return collect(
                    store,
                    versions,
                    version -> KeyEntry.of(
                            version, KeyEntry.NO_TIME, version.validTo().orElse(KeyEntry.NO_TIME)));
        }
    }

    private static <T> List<KeyEntry> collect(StateStore store, Iterator<T> found, Function<T, KeyEntry> convert) {
        List<KeyEntry> entries = new ArrayList<>();
        long bytes = 0;
        while (found.hasNext()) {
            KeyEntry entry = convert.apply(found.next());
            bytes += entry.value().length + ENTRY_OVERHEAD_BYTES;
            if (bytes > MAX_RESULT_BYTES) {
                throw new InvalidStateStoreException("the key's entries in store " + store.name() + " exceed "
                        + MAX_RESULT_BYTES + " bytes: read a shorter range of time, or use store() on their instance");
            }
            entries.add(entry);
        }
        return entries;
    }

    private static InvalidStateStoreException isNot(StateStore store, String kinds) {
        return new InvalidStateStoreException(
                "store " + store.name() + " is not a " + kinds + " store: use the RoutedStore method for its kind");
    }

    /** The entries to read. The names are sent between instances. */
    public enum Kind {
        VALUE,
        WINDOWS,
        VERSIONS
    }
}
