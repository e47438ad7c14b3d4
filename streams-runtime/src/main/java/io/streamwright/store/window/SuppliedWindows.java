package io.streamwright.store.window;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CopiedEntries;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.OptionalCalls;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.SuppliedEntries;
import io.streamwright.store.window.SuppliedReads.Lookup;
import io.streamwright.store.window.SuppliedReads.Operations;
import io.streamwright.store.window.SuppliedReads.Visitor;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Presents a user-supplied window or session store as entries sorted by segment and key, as in a built-in store ({@link
 * WindowLayout.Order#BY_KEY}).
 *
 * <p>The supplied store expires windows by its own retention. Windows that the engine needs for longer, because an
 * input lags, move to the heap before the write that would expire them. Scan results are copied and sorted, since the
 * supplied store's order is unknown.
 */
public abstract class SuppliedWindows implements SuppliedEntries {

    private final WindowLayout layout;
    private final KeyForm form;
    private final SuppliedReads reads;
    private final NavigableMap<Bytes, byte[]> beyondRetention = new TreeMap<>();
    private WindowHeader header;
    private byte @Nullable [] emitted;

    private SuppliedWindows(WindowsSpec spec, StateStore store, Operations operations) {
        this.layout = WindowLayout.of(spec, null);
        this.form = spec.form();
        this.reads = new SuppliedReads(store, form, operations);
        this.header = layout.fresh();
    }

    /** Adapts an initialized window store, and deletes its windows if {@code empty} is true. */
    public static SuppliedWindows of(WindowStoreSpec<?, ?> spec, WindowStore<Bytes, byte[]> store, boolean empty) {
        return load(new Windows(spec, store), empty);
    }

    /** Adapts an initialized session store, and deletes its sessions if {@code empty} is true. */
    public static SuppliedWindows of(SessionStoreSpec<?, ?> spec, SessionStore<Bytes, byte[]> store, boolean empty) {
        return load(new Sessions(spec, store), empty);
    }

    private static SuppliedWindows load(SuppliedWindows windows, boolean empty) {
        List<byte[]> keys = windows.store().persistent() ? windows.initialKeys(empty) : List.of();
        for (byte[] key : keys) {
            if (!empty) {
                long timeMs = windows.form.timeOf(key);
                windows.header = windows.header.after(timeMs, timeMs, windows.isIdempotent() ? 0 : keys.size());
                windows.reads.added(key);
            } else if (windows.isIdempotent()) {
                windows.put(key, null);
            } else {
                throw new StoreInvariantException(
                        "store " + windows.store().name() + " retains duplicates and is not empty before its restore:"
                                + " keep its data under stateDir(), clear it in init(), or disable logging");
            }
        }
        return windows;
    }

    private List<byte[]> initialKeys(boolean empty) {
        if (empty) {
            return OptionalCalls.leftovers(store(), reads::initialKeys);
        }
        return OptionalCalls.either(reads::initialKeys, () -> {
            throw new ProcessorStateException("store " + store().name()
                    + " is persistent and has no changelog, so it must list its windows when it opens: implement "
                    + (form == KeyForm.WINDOW ? "fetchAll" : "fetch(null, null)") + ", or enable logging");
        });
    }

    /** Writes or deletes a window, given by its changelog key. */
    abstract void put(byte[] windowKey, byte @Nullable [] value);

    @Override
    public byte @Nullable [] get(Bytes stored) {
        if (stored.equals(WindowHeader.KEY)) {
            return header.toBytes();
        }
        if (stored.equals(Emitted.KEY)) {
            return emitted;
        }
        long timeMs = layout.timeOf(stored);
        if (timeMs < layout.retentionStartMs(header)) {
            return beyondRetention.get(stored);
        }
        Map<Bytes, byte[]> found = new HashMap<>();
        if (timeMs <= header.observedMs()) {
            reads.lookUp(
                    Objects.requireNonNull(layout.toChangelog(stored)),
                    (windowKey, value) -> found.put(layout.stored(windowKey), value));
        }
        return found.get(stored);
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        NavigableMap<Bytes, byte[]> found = range.of(candidates(range.start(), range.end()));
        found.putAll(range.of(beyondRetention));
        return CopiedEntries.of(forward ? found : found.descendingMap());
    }

    /**
     * Fetches from the user-supplied store at least the windows between two store keys, either of which is null if
     * unbounded. The record key and time range to fetch are decoded from these bounds, which {@link WindowLayout}
     * computed.
     */
    private NavigableMap<Bytes, byte[]> candidates(@Nullable Bytes start, @Nullable Bytes end) {
        if (start == null || end == null || end.equals(WindowHeader.KEY)) {
            return read(null, 0, Long.MAX_VALUE);
        }
        int length = start.get().length;
        if (length >= Long.BYTES + form.suffixBytes() && end.get().length == length + 1) {
            Bytes last = Bytes.wrap(Arrays.copyOf(end.get(), length));
            byte[] key = layout.keyOf(start);
            if (layout.hasKey(last, key)) {
                return read(Bytes.wrap(key), layout.timeOf(start), layout.timeOf(last));
            }
        }
        long endSegment = Longs.fromByteArray(end.get()) + (end.get().length > Long.BYTES ? 1 : 0);
        return read(
                null,
                Longs.fromByteArray(start.get()) * layout.segmentIntervalMs(),
                LongMath.saturatedMultiply(endSegment, layout.segmentIntervalMs()) - 1);
    }

    private NavigableMap<Bytes, byte[]> read(@Nullable Bytes key, long fromMs, long toMs) {
        long firstMs = Math.max(fromMs, layout.retentionStartMs(header));
        long lastMs = Math.min(toMs, header.observedMs());
        NavigableMap<Bytes, byte[]> found = new TreeMap<>();
        if (firstMs <= lastMs) {
            reads.scan(key, firstMs, lastMs, (windowKey, value) -> {
                long timeMs = form.timeOf(windowKey);
                if (firstMs <= timeMs && timeMs <= lastMs) {
                    found.put(layout.stored(windowKey), value);
                }
            });
        }
        return found;
    }

    @Override
    public void write(StoreUpdate update) {
        update.changes().forEach((stored, value) -> {
            if (stored.equals(WindowHeader.KEY)) {
                advance(Objects.requireNonNull(WindowHeader.of(value)));
            }
        });
        update.dropped().ifPresent(range -> range.of(beyondRetention).clear());
        update.changes().forEach((stored, value) -> {
            if (stored.equals(Emitted.KEY)) {
                emitted = value;
            } else if (!stored.equals(WindowHeader.KEY)) {
                apply(stored, value);
            }
        });
    }

    private void advance(WindowHeader next) {
        beyondRetention.putAll(read(null, layout.firstLiveMs(next), layout.retentionStartMs(next) - 1));
        header = next;
        reads.expiredBefore(layout.retentionStartMs(next));
    }

    private void apply(Bytes stored, byte @Nullable [] value) {
        if (layout.timeOf(stored) >= layout.retentionStartMs(header)) {
            byte[] windowKey = Objects.requireNonNull(layout.toChangelog(stored));
            put(windowKey, value);
            if (value == null) {
                reads.removed(windowKey);
            } else {
                reads.added(windowKey);
            }
        } else if (value == null) {
            beyondRetention.remove(stored);
        } else {
            beyondRetention.put(stored, value);
        }
    }

    private static final class Windows extends SuppliedWindows {
        private final WindowStore<Bytes, byte[]> store;
        private final boolean retainsDuplicates;

        Windows(WindowStoreSpec<?, ?> spec, WindowStore<Bytes, byte[]> store) {
            super(WindowsSpec.of(spec), store, operations(store, spec.supplier().retainDuplicates()));
            this.store = store;
            this.retainsDuplicates = spec.supplier().retainDuplicates();
        }

        @Override
        public StateStore store() {
            return store;
        }

        @Override
        public boolean isIdempotent() {
            return !retainsDuplicates;
        }

        @Override
        void put(byte[] windowKey, byte @Nullable [] value) {
            store.put(Bytes.wrap(WindowKey.keyOf(windowKey)), value, WindowKey.startOf(windowKey));
        }

        private static Operations operations(WindowStore<Bytes, byte[]> store, boolean retainsDuplicates) {
            Lookup lookup = key -> store.fetch(Bytes.wrap(WindowKey.keyOf(key)), WindowKey.startOf(key));
            return new Operations(
                    retainsDuplicates ? List.of() : List.of(lookup),
                    List.of(
                            (key, fromMs, toMs, visitor) -> visit(key, drain(store.fetch(key, fromMs, toMs)), visitor),
                            (key, fromMs, toMs, visitor) ->
                                    visit(key, Lists.reverse(drain(store.backwardFetch(key, fromMs, toMs))), visitor),
                            (key, fromMs, toMs, visitor) -> visit(store.fetch(key, key, fromMs, toMs), visitor)),
                    List.of(
                            (fromMs, toMs, visitor) -> visit(store.fetchAll(fromMs, toMs), visitor),
                            (_, _, visitor) -> visit(store.all(), visitor)));
        }

        private static List<KeyValue<Long, byte[]>> drain(KeyValueIterator<Long, byte[]> rows) {
            try (rows) {
                return Lists.newArrayList(rows);
            }
        }

        /** The store hides sequence numbers. Counting from zero sorts its duplicates before uncommitted ones. */
        private static void visit(Bytes key, List<KeyValue<Long, byte[]>> rows, Visitor visitor) {
            Multiset<Long> seen = HashMultiset.create();
            rows.forEach(row -> visitor.accept(WindowKey.of(key.get(), row.key, seen.add(row.key, 1)), row.value));
        }

        private static void visit(KeyValueIterator<Windowed<Bytes>, byte[]> rows, Visitor visitor) {
            Multiset<Windowed<Bytes>> seen = HashMultiset.create();
            try (rows) {
                rows.forEachRemaining(row -> visitor.accept(
                        WindowKey.of(row.key.key().get(), row.key.window().start(), seen.add(row.key, 1)), row.value));
            }
        }
    }

    private static final class Sessions extends SuppliedWindows {
        private final SessionStore<Bytes, byte[]> store;

        Sessions(SessionStoreSpec<?, ?> spec, SessionStore<Bytes, byte[]> store) {
            super(WindowsSpec.of(spec), store, operations(store));
            this.store = store;
        }

        @Override
        public StateStore store() {
            return store;
        }

        @Override
        void put(byte[] windowKey, byte @Nullable [] value) {
            Windowed<Bytes> session = new Windowed<>(
                    keyOf(windowKey), new SessionWindow(SessionKey.startOf(windowKey), SessionKey.endOf(windowKey)));
            if (value == null) {
                store.remove(session);
            } else {
                store.put(session, value);
            }
        }

        private static Bytes keyOf(byte[] windowKey) {
            return Bytes.wrap(Arrays.copyOf(windowKey, windowKey.length - SessionKey.SUFFIX_BYTES));
        }

        private static Operations operations(SessionStore<Bytes, byte[]> store) {
            return new Operations(
                    List.of(key -> store.fetchSession(keyOf(key), SessionKey.startOf(key), SessionKey.endOf(key))),
                    List.of(
                            (key, fromMs, toMs, visitor) -> visit(store.findSessions(key, fromMs, toMs), visitor),
                            (key, fromMs, toMs, visitor) ->
                                    visit(store.backwardFindSessions(key, fromMs, toMs), visitor),
                            (key, _, _, visitor) -> visit(store.fetch(key), visitor)),
                    List.of(
                            (_, _, visitor) -> visit(store.fetch(null, null), visitor),
                            (fromMs, toMs, visitor) -> visit(store.findSessions(fromMs, toMs), visitor)));
        }

        private static void visit(KeyValueIterator<Windowed<Bytes>, byte[]> rows, Visitor visitor) {
            try (rows) {
                rows.forEachRemaining(row -> visitor.accept(
                        SessionKey.of(
                                row.key.key().get(),
                                row.key.window().start(),
                                row.key.window().end()),
                        row.value));
            }
        }
    }
}
