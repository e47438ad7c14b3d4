package io.streamwright.store;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Bytes;

/** Keeps the lowest of the rows that it is offered in any order, up to the one that reaches a limit. Confined to one thread. */
final class FirstRows {
    private final int maxRows;
    private final long maxBytes;
    private final NavigableMap<Bytes, byte[]> rows = new TreeMap<>();
    private long bytes;

    FirstRows(int maxRows, long maxBytes) {
        this.maxRows = maxRows;
        this.maxBytes = maxBytes;
    }

    /** Takes a row with a new key. Once the batch is full it stays so, and therefore takes no row above one that it has dropped. */
    void offer(Bytes key, byte[] value) {
        rows.put(key, value);
        bytes += sizeOf(Map.entry(key, value));
        while (rows.size() > maxRows || bytes - sizeOf(rows.lastEntry()) >= maxBytes) {
            bytes -= sizeOf(rows.pollLastEntry());
        }
    }

    private static long sizeOf(Map.Entry<Bytes, byte[]> row) {
        return (long) row.getKey().get().length + row.getValue().length;
    }

    boolean isFull() {
        return rows.size() == maxRows || bytes >= maxBytes;
    }

    NavigableMap<Bytes, byte[]> rows() {
        return rows;
    }
}
