package io.streamwright.store;

import io.streamwright.store.committed.KeyBytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A serialized key for hash maps. Comparable, so that a map stays fast when hashes collide. */
public record RowId(byte[] key) implements Comparable<RowId> {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowId that && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return KeyBytes.hash(key);
    }

    @Override
    public int compareTo(RowId other) {
        return Arrays.compareUnsigned(key, other.key);
    }
}
