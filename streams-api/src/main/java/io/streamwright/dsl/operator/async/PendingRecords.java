package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.TreeMultiset;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.topology.InputId;
import io.streamwright.topology.OperatorWork;
import io.streamwright.topology.RawInput;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The records of one task that wait for a result, chained by key in the order of their arrival.
 *
 * <p>A record becomes a row of the store only if it is still pending at a commit, and is then kept on the heap without its
 * content.
 *
 * <p>Confined to the task's thread.
 */
final class PendingRecords {
    /** Beyond this, records are stored before the commit, where they count towards the size of the transaction. */
    private static final long MAX_UNSTORED_BYTES = 1 << 20;

    private final KeyValueStore<Integer, byte[]> store;
    private final Function<PendingRow, @Nullable Object> callIds;
    private final NumberedRows rows;
    private final PendingInputs inputs;
    private final Set<Entry> all = new LinkedHashSet<>();
    private final Set<Entry> unstored = new LinkedHashSet<>();
    private final Map<Bytes, Entry> lastOfKey = new HashMap<>();
    private final TreeMultiset<Long> timestamps = TreeMultiset.create();

    private long nextSequence;
    private long unstoredBytes;

    PendingRecords(KeyValueStore<Integer, byte[]> store, Function<PendingRow, @Nullable Object> callIds) {
        this.callIds = callIds;
        this.store = store;
        this.rows = new NumberedRows(store::get, store::put);
        this.inputs = new PendingInputs(rows);
    }

    /** Reads the stored records, and returns the first of each key. */
    List<Entry> load(long nowNanos) {
        List<Entry> stored = new ArrayList<>();
        forEachStored((row, number) -> {
            if (row[0] == NumberedRows.INPUT) {
                inputs.load(row, number);
            } else {
                PendingRow record = PendingRow.decode(row);
                var entry = new Entry(record, callIds.apply(record), record.input() == null, nowNanos);
                entry.number = number;
                stored.add(entry);
            }
        });
        stored.sort(Comparator.comparingLong(entry -> entry.sequence));
        List<Entry> first = new ArrayList<>();
        for (Entry entry : stored) {
            if (link(entry)) {
                first.add(entry);
            }
        }
        return first;
    }

    private void forEachStored(ObjIntConsumer<byte[]> reader) {
        try (KeyValueIterator<Integer, byte[]> stored = store.all()) {
            stored.forEachRemaining(
                    row -> rows.load(row.key, row.value).ifPresent(whole -> reader.accept(whole, row.key)));
        }
    }

    long nextSequence() {
        return nextSequence;
    }

    /** Adds a record, and returns it if it is the first of its key; otherwise null. */
    @Nullable
    Entry add(PendingRow row, long nowNanos) {
        var entry = new Entry(row, callIds.apply(row), row.keepsInputApart(), nowNanos);
        if (entry.inputApart != null) {
            inputs.addIfAbsent(entry.inputApart, requireNonNull(row.input()));
        }
        byte[] bytes = row.encode(); // also a copy, in case user code changes an array later
        entry.bytes = bytes;
        unstored.add(entry);
        unstoredBytes += bytes.length;
        if (unstoredBytes + inputs.unstoredBytes() > MAX_UNSTORED_BYTES) {
            storeAll();
        }
        return link(entry) ? entry : null;
    }

    private boolean link(Entry entry) {
        nextSequence = entry.sequence + 1;
        all.add(entry);
        timestamps.add(entry.timestamp);
        if (entry.inputApart != null) {
            inputs.use(entry.inputApart);
        }
        Entry before = entry.key == null ? null : lastOfKey.put(entry.key, entry);
        if (before != null) {
            before.next = entry;
        }
        return before == null;
    }

    PendingRow read(Entry entry) {
        return PendingRow.decode(entry.bytes != null ? entry.bytes : rows.get(entry.number));
    }

    /** Returns the input from which a pending record derives. */
    RawInput inputOf(PendingRow row) {
        InputId id = row.inputId();
        Content input = row.input() != null ? row.input() : inputs.get(id);
        return new RawInput(id.partition(), id.offset(), id.timestamp(), input.key(), input.value(), input.headers());
    }

    PendingInputs inputs() {
        return inputs;
    }

    /** Removes the first record of a key, and returns the next one of that key; null if there is none. */
    @Nullable
    Entry remove(Entry entry) {
        all.remove(entry);
        timestamps.remove(entry.timestamp);
        if (entry.bytes != null) {
            unstored.remove(entry);
            unstoredBytes -= entry.bytes.length;
            entry.bytes = null;
        } else {
            rows.remove(entry.number);
        }
        if (entry.inputApart != null) {
            inputs.release(entry.inputApart);
        }
        if (entry.next == null && entry.key != null) {
            lastOfKey.remove(entry.key);
        }
        return entry.next;
    }

    void storeAll() {
        inputs.storeAll();
        for (Entry entry : unstored) {
            entry.number = rows.add(requireNonNull(entry.bytes));
            entry.bytes = null;
        }
        unstored.clear();
        unstoredBytes = 0;
    }

    int size() {
        return all.size();
    }

    /** Returns the record that has waited longest, which is the first of its key. */
    Optional<Entry> oldest() {
        return all.stream().findFirst();
    }

    long earliestTimestamp() {
        return timestamps.isEmpty()
                ? OperatorWork.NEVER
                : timestamps.elementSet().first();
    }

    /** A pending record. */
    static final class Entry {
        final long sequence;
        final @Nullable Bytes key;

        /** See {@link PendingRow#callId}; null if the task does not rewind for skips. */
        final @Nullable Object callId;

        long sinceNanos;

        /** Null until the record may be called. */
        @Nullable
        Attempts attempts;

        private final long timestamp;
        /** Null if the record's own row has its input. */
        private final @Nullable InputId inputApart;
        /** Null once it is stored under its number. */
        private byte @Nullable [] bytes;

        private int number;
        private @Nullable Entry next;

        private Entry(PendingRow row, @Nullable Object callId, boolean keepsInputApart, long nowNanos) {
            this.callId = callId;
            this.sequence = row.sequence();
            this.timestamp = row.timestamp();
            byte[] keyBytes = row.content().key();
            this.key = keyBytes == null ? null : Bytes.wrap(keyBytes.clone());
            this.inputApart = keepsInputApart ? row.inputId() : null;
            this.sinceNanos = nowNanos;
        }
    }
}
