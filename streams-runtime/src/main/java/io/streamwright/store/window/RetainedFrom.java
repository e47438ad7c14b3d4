package io.streamwright.store.window;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/**
 * The changelog header with the oldest window time that a store still keeps, so that a restore keeps the same windows. It is a
 * record's last header, and only while the store keeps windows beyond its retention period.
 */
public final class RetainedFrom {
    private static final String NAME = "streamwright.retainedFrom";

    private RetainedFrom() {}

    public static Header header(long timeMs) {
        return new RecordHeader(NAME, Longs.toByteArray(timeMs));
    }

    /** Returns the time in a record's headers, or {@link WindowHeader#NOT_RETAINED}. */
    public static long in(Header[] logged) {
        return logged.length > 0 && logged[logged.length - 1].key().equals(NAME)
                ? Longs.fromByteArray(logged[logged.length - 1].value())
                : WindowHeader.NOT_RETAINED;
    }

    /** Returns a record's other headers. */
    public static Header[] without(Header[] logged) {
        return in(logged) == WindowHeader.NOT_RETAINED ? logged : Arrays.copyOf(logged, logged.length - 1);
    }
}
