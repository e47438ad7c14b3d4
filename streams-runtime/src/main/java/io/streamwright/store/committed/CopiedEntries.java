package io.streamwright.store.committed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;

/**
 * Iterates over copied entries, for stores whose own iterators are not snapshots.
 *
 * <p>Owner: the creating thread.
 */
public final class CopiedEntries implements BytesIterator {
    private final List<Entry> entries;
    private int next;

    private CopiedEntries(List<Entry> entries) {
        this.entries = entries;
    }

    /** Returns an iterator without entries. */
    public static CopiedEntries none() {
        return new CopiedEntries(List.of());
    }

    /** Copies the remaining entries of an iterator, leaving it exhausted but open. */
    public static CopiedEntries of(BytesIterator rest) {
        List<Entry> entries = new ArrayList<>();
        for (; rest.isValid(); rest.advance()) {
            entries.add(new Entry(rest.key(), rest.value()));
        }
        return new CopiedEntries(entries);
    }

    /** Copies a map in its iteration order. */
    public static CopiedEntries of(Map<Bytes, byte[]> sorted) {
        return new CopiedEntries(sorted.entrySet().stream()
                .map(entry -> new Entry(entry.getKey(), entry.getValue()))
                .toList());
    }

    @Override
    public boolean isValid() {
        return next < entries.size();
    }

    @Override
    public Bytes key() {
        return entries.get(next).key;
    }

    @Override
    public byte[] value() {
        return entries.get(next).value;
    }

    @Override
    public void advance() {
        next++;
    }

    @Override
    public void close() {
        next = entries.size();
    }

    private record Entry(Bytes key, byte[] value) {}
}
