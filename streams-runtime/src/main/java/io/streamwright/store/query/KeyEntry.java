package io.streamwright.store.query;

import io.streamwright.store.committed.ValueLayout;
import java.util.Objects;

/**
 * A serialized value, window, session or version of a key.
 *
 * @param value in the layout {@link ValueLayout#HEADERS_AND_TIMESTAMP}, whichever the store has; a timestamp that the
 *     store does not keep is -1
 * @param startMs the start of a window or session; otherwise {@link #NO_TIME}
 * @param endMs the end of a session, or of a version that has one; otherwise {@link #NO_TIME}
 */
public record KeyEntry(byte[] value, long startMs, long endMs) {
    public static final long NO_TIME = -1;
    public static final ValueLayout LAYOUT = ValueLayout.HEADERS_AND_TIMESTAMP;

    /** Converts the value of any kind of store whose serdes pass bytes through. */
    static KeyEntry of(Object stored, long startMs, long endMs) {
        UnwrappedValue parts = UnwrappedValue.of(stored);
        byte[] value = (byte[]) Objects.requireNonNull(parts.value());
        return new KeyEntry(LAYOUT.encode(value, parts.timestampMs().orElse(NO_TIME), parts.headers()), startMs, endMs);
    }

    public long timestampMs() {
        return LAYOUT.timeOf(value);
    }
}
