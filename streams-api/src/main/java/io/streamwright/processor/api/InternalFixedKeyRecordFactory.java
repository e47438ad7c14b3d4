package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/** The name under which tests written for Kafka Streams call {@link FixedKeyRecord#of}. */
public final class InternalFixedKeyRecordFactory {

    private InternalFixedKeyRecordFactory() {}

    /** Returns a record with the same key, value, timestamp and headers. */
    public static <KIn extends @Nullable Object, VIn extends @Nullable Object> FixedKeyRecord<KIn, VIn> create(
            Record<KIn, VIn> record) {
        return FixedKeyRecord.of(record);
    }
}
