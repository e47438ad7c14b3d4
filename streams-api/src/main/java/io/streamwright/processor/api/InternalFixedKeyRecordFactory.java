package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * Creates the input of fixed-key processors, for the engine and for tests written for Kafka Streams, which has a factory
 * of this name.
 */
public final class InternalFixedKeyRecordFactory {

    private InternalFixedKeyRecordFactory() {}

    /** Returns a record with the same key, value and timestamp, and its own copy of the headers. */
    public static <KIn extends @Nullable Object, VIn extends @Nullable Object> FixedKeyRecord<KIn, VIn> create(
            Record<KIn, VIn> record) {
        return FixedKeyRecord.copyOf(record);
    }
}
