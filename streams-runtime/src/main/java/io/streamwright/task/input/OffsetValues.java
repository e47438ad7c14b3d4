package io.streamwright.task.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Named numbers that a task saves in the metadata of its committed offsets: event-time progress on repartition topics,
 * each operator's event time, the due times of punctuations, and the progress of other work.
 *
 * <p>A broker limits offset metadata, so each value is stored with a 64-bit fingerprint instead of its name.
 * The names are therefore part of the stored format.
 *
 * <p>Confined to the task's thread.
 */
public final class OffsetValues {
    /** The value of a name without an entry. */
    public static final long NONE = -1;

    /** The name of {@link InputQueue#handedRecords}, in the metadata of that input. Absent if it is 0. */
    public static final String HANDED_RECORDS = "handed";

    static final int ENTRY_BYTES = 2 * Long.BYTES;

    /**
     * The saved numbers by the 64-bit fingerprint of their name. Sorted, so that equal content serializes to equal
     * bytes.
     */
    private final Map<Long, Long> values = new TreeMap<>();

    /** The entries that a {@link TimeTable} has packed; they are not in {@code values} until it unpacks them. */
    private byte[] packed = {};

    public long get(String name) {
        return get(name, NONE);
    }

    public long get(String name, long otherwise) {
        return values.isEmpty() ? otherwise : values.getOrDefault(fingerprint(name), otherwise);
    }

    public void put(String name, long value) {
        values.put(fingerprint(name), value);
    }

    @Nullable
    Long find(String name) {
        return values.get(fingerprint(name));
    }

    /** Removes an entry, and returns its value; null if there was none. */
    public @Nullable Long remove(String name) {
        return values.remove(fingerprint(name));
    }

    byte[] packed() {
        return packed;
    }

    void setPacked(byte[] table) {
        packed = table;
    }

    /** Adds as many of the other entries as fit into {@code maxBytes}. */
    void addFitting(OffsetValues other, int maxBytes) {
        Iterables.limit(other.values.entrySet(), Math.max(0, maxBytes / ENTRY_BYTES))
                .forEach(entry -> values.put(entry.getKey(), entry.getValue()));
    }

    /** Adds other entries. Of two with the same name, the greater value stays. */
    public void merge(OffsetValues other) {
        other.values.forEach((name, value) -> values.merge(name, value, Math::max));
    }

    /** Returns the merged entries, which must not be changed. */
    public static OffsetValues union(List<OffsetValues> all) {
        if (all.size() == 1) {
            return all.getFirst();
        }
        var merged = new OffsetValues();
        all.forEach(merged::merge);
        return merged;
    }

    private static long fingerprint(String name) {
        return Hashing.farmHashFingerprint64().hashString(name, UTF_8).asLong();
    }

    /** Returns the serialized size of the entries, including their count prefix; 0 if there are none. */
    int sizeBytes() {
        return values.isEmpty() ? 0 : Integer.BYTES + values.size() * ENTRY_BYTES + packed.length;
    }

    void writeTo(ByteBuffer bytes) {
        if (!values.isEmpty()) {
            bytes.putInt(values.size());
            values.forEach((name, value) -> bytes.putLong(name).putLong(value));
            bytes.put(packed);
        }
    }

    static OffsetValues readFrom(ByteBuffer bytes) {
        OffsetValues saved = new OffsetValues();
        for (int left = bytes.hasRemaining() ? bytes.getInt() : 0; left > 0; left--) {
            saved.values.put(bytes.getLong(), bytes.getLong());
        }
        saved.packed = new byte[bytes.remaining()];
        bytes.get(saved.packed);
        return saved;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OffsetValues saved
                && values.equals(saved.values)
                && Arrays.equals(packed, saved.packed);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }
}
