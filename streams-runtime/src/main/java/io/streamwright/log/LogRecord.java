package io.streamwright.log;

import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A serialized record read from the log. For speed the arrays are not copied, so they must not be modified.
 *
 * @param offset the offset in the partition
 * @param timestamp milliseconds since the epoch, as set by the writer
 * @param key serialized key; null if there is none
 * @param value serialized value; null for a tombstone
 * @param headers the headers in order; {@link #NO_HEADERS} if there are none
 */
public record LogRecord(long offset, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {

    /** The empty header array that all records without headers share. */
    public static final Header[] NO_HEADERS = new Header[0];
}
