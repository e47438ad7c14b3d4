package io.streamwright.store;

import io.streamwright.store.committed.KeyBytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A serialized key for hash tables. */
public record RowId(byte[] key) {
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RowId that && Arrays.equals(key, that.key);
    }

    @Override
    public int hashCode() {
        return KeyBytes.hash(key);
    }
}
