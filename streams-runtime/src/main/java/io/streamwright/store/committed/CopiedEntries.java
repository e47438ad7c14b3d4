package io.streamwright.store.committed;

import io.streamwright.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Bytes;

/**
 * Iterates over copied entries, for stores whose own iterators are not snapshots.
 *
 * <p>Owner: the creating thread.
 */
public final class CopiedEntries {

    private CopiedEntries() {}

    /** Returns an iterator without entries. */
    public static BytesIterator none() {
        return over(List.of());
    }

    /** Copies the remaining entries of an iterator, leaving it exhausted but open. */
    public static BytesIterator of(BytesIterator rest) {
        List<KeyValue<Bytes, byte[]>> entries = new ArrayList<>();
        for (; rest.isValid(); rest.advance()) {
            entries.add(KeyValue.pair(rest.key(), rest.value()));
        }
        return over(entries);
    }

    /** Copies a map in its iteration order. */
    public static BytesIterator of(Map<Bytes, byte[]> sorted) {
        return over(sorted.entrySet().stream()
                .map(entry -> KeyValue.pair(entry.getKey(), entry.getValue()))
                .toList());
    }

    private static BytesIterator over(List<KeyValue<Bytes, byte[]>> entries) {
        return new EntryCursor(entries.iterator(), () -> {});
    }
}
