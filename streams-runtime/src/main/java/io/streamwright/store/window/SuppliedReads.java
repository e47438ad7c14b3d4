package io.streamwright.store.window;

import io.streamwright.processor.StateStore;
import io.streamwright.store.committed.OptionalCalls;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads a user-supplied window or session store through whichever operations it has.
 *
 * <p>An operation counts as present if it finds the first window that the store holds. If no scan of all keys does, the
 * windows' keys are indexed on the heap. Keys have the format of the changelog, and time ranges are inclusive.
 *
 * <p>Guarded by the lock of the store's storage.
 */
final class SuppliedReads {
    private final StateStore store;
    private final KeyForm form;
    private final NavigableMap<Long, Set<Bytes>> index = new TreeMap<>();

    private Operations operations;
    private boolean hasTried;

    SuppliedReads(StateStore store, KeyForm form, Operations operations) {
        this.store = store;
        this.form = form;
        this.operations = operations;
    }

    /** Notes that the store holds a window. */
    void added(byte[] windowKey) {
        if (!hasTried) {
            operations = thatFind(windowKey);
            hasTried = true;
        }
        if (operations.ofAll().isEmpty()) {
            index.computeIfAbsent(form.timeOf(windowKey), _ -> new HashSet<>()).add(Bytes.wrap(windowKey));
        }
    }

    private Operations thatFind(byte[] windowKey) {
        long timeMs = form.timeOf(windowKey);
        var found = new Operations(
                firstThatFinds(operations.lookups(), (read, rows) -> visit(read, windowKey, rows)),
                firstThatFinds(operations.ofKey(), (read, rows) -> read.scan(keyOf(windowKey), timeMs, timeMs, rows)),
                firstThatFinds(operations.ofAll(), (read, rows) -> read.scan(timeMs, timeMs, rows)));
        // If nothing works, the store's own exception should fail the first read.
        return found.lookups().isEmpty()
                        && found.ofKey().isEmpty()
                        && found.ofAll().isEmpty()
                ? operations
                : found;
    }

    private <R> List<R> firstThatFinds(List<R> reads, BiConsumer<R, Visitor> call) {
        return reads.stream()
                .filter(read -> OptionalCalls.succeeds(store, () -> {
                    var found = new AtomicBoolean();
                    call.accept(read, (_, _) -> found.set(true));
                    return found.get();
                }))
                .limit(1)
                .toList();
    }

    void removed(byte[] windowKey) {
        index.computeIfPresent(form.timeOf(windowKey), (_, keys) -> {
            keys.remove(Bytes.wrap(windowKey));
            return keys.isEmpty() ? null : keys;
        });
    }

    void expiredBefore(long timeMs) {
        index.headMap(timeMs).clear();
    }

    /** Visits at least the given window, if the store has it. */
    void lookUp(byte[] windowKey, Visitor visitor) {
        if (operations.lookups().isEmpty() || !hasTried) {
            scan(keyOf(windowKey), form.timeOf(windowKey), form.timeOf(windowKey), visitor);
        } else {
            visit(operations.lookups().getFirst(), windowKey, visitor);
        }
    }

    /** Visits at least the windows in a time range, some perhaps twice. A null key means all keys. */
    void scan(@Nullable Bytes key, long fromMs, long toMs, Visitor visitor) {
        if (!hasTried) {
            return; // the store is empty
        }
        if (key != null && !operations.ofKey().isEmpty()) {
            operations.ofKey().getFirst().scan(key, fromMs, toMs, visitor);
        } else if (!operations.ofAll().isEmpty()) {
            operations.ofAll().getFirst().scan(fromMs, toMs, visitor);
        } else {
            index.subMap(fromMs, true, toMs, true).values().stream()
                    .flatMap(Set::stream)
                    .filter(windowKey -> key == null || key.equals(keyOf(windowKey.get())))
                    .forEach(windowKey -> lookUp(windowKey.get(), visitor));
        }
    }

    /** Lists the windows that a store has when it opens. */
    List<byte[]> initialKeys() {
        List<byte[]> keys = new ArrayList<>();
        operations.ofAll().getFirst().scan(0, Long.MAX_VALUE, (key, _) -> keys.add(key));
        return keys;
    }

    private static void visit(Lookup lookup, byte[] windowKey, Visitor visitor) {
        byte[] value = lookup.get(windowKey);
        if (value != null) {
            visitor.accept(windowKey, value);
        }
    }

    private Bytes keyOf(byte[] windowKey) {
        return Bytes.wrap(Arrays.copyOf(windowKey, windowKey.length - form.suffixBytes()));
    }

    /** The equivalent ways to make each kind of read, the preferred one first. */
    record Operations(List<Lookup> lookups, List<KeyScan> ofKey, List<TimeScan> ofAll) {}

    interface Lookup {
        byte @Nullable [] get(byte[] windowKey);
    }

    interface KeyScan {
        void scan(Bytes key, long fromMs, long toMs, Visitor visitor);
    }

    interface TimeScan {
        void scan(long fromMs, long toMs, Visitor visitor);
    }

    interface Visitor {
        void accept(byte[] windowKey, byte[] value);
    }
}
