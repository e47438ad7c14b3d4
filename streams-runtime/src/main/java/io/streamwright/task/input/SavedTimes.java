package io.streamwright.task.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Named numbers that a task saves in the metadata of its committed offsets: event-time progress on repartition topics,
 * each operator's event time and the due times of punctuations.
 *
 * <p>A broker limits offset metadata to 4 kB, so each value is stored with a 64-bit fingerprint instead of its name.
 * The names are therefore part of the stored format.
 *
 * <p>Confined to the task's thread.
 */
public final class SavedTimes {
    /** The value of a name without an entry. */
    public static final long NONE = -1;

    private static final int ENTRY_BYTES = 2 * Long.BYTES;

    /**
     * The saved numbers by the 64-bit fingerprint of their name. Sorted, so that equal content serializes to equal
     * bytes.
     */
    private final Map<Long, Long> values = new TreeMap<>();

    public long get(String name) {
        return get(name, NONE);
    }

    public long get(String name, long otherwise) {
        return values.isEmpty() ? otherwise : values.getOrDefault(fingerprint(name), otherwise);
    }

    public void put(String name, long value) {
        values.put(fingerprint(name), value);
    }

    public void remove(String name) {
        values.remove(fingerprint(name));
    }

    /** Adds other entries. Of two with the same name, the greater value stays. */
    public void merge(SavedTimes other) {
        other.values.forEach((name, value) -> values.merge(name, value, Math::max));
    }

    private static long fingerprint(String name) {
        return Hashing.farmHashFingerprint64().hashString(name, UTF_8).asLong();
    }

    /** Returns the serialized size of the entries, including their count prefix; 0 if there are none. */
    int sizeBytes() {
        return values.isEmpty() ? 0 : Integer.BYTES + values.size() * ENTRY_BYTES;
    }

    void writeTo(ByteBuffer bytes) {
        if (!values.isEmpty()) {
            bytes.putInt(values.size());
            values.forEach((name, value) -> bytes.putLong(name).putLong(value));
        }
    }

    static SavedTimes readFrom(ByteBuffer bytes) {
        SavedTimes saved = new SavedTimes();
        for (int left = bytes.hasRemaining() ? bytes.getInt() : 0; left > 0; left--) {
            saved.values.put(bytes.getLong(), bytes.getLong());
        }
        return saved;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SavedTimes saved && values.equals(saved.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }
}
