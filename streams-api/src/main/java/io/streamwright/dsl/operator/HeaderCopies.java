package io.streamwright.dsl.operator;

import io.streamwright.processor.api.Record;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Copies headers for operators that keep them while user code may change the originals. */
public final class HeaderCopies {
    private HeaderCopies() {}

    /** Returns a deep copy of a record's headers; null if it has none. */
    public static @Nullable Headers of(Record<?, ?> record) {
        Header[] originals = record.headerArray();
        if (originals.length == 0) {
            return null;
        }
        Headers copy = new RecordHeaders();
        for (Header header : originals) {
            byte[] value = header.value();
            copy.add(header.key(), value == null ? null : value.clone());
        }
        return copy;
    }
}
