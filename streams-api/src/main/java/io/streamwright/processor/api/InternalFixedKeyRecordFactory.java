package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * Creates fixed-key records by calling {@link FixedKeyRecord#of}. It exists so that tests written for Kafka Streams,
 * which has a factory of this name, still compile.
 */
public final class InternalFixedKeyRecordFactory {

    private InternalFixedKeyRecordFactory() {}

    /** Returns a record with the same key, value, timestamp and headers. */
    public static <KIn extends @Nullable Object, VIn extends @Nullable Object> FixedKeyRecord<KIn, VIn> create(
            Record<KIn, VIn> record) {
        return FixedKeyRecord.of(record);
    }
}
