package io.streamwright.task.fault;

import io.streamwright.StreamsConfig;

/** The stage in which a record fails. */
public enum FaultKind {
    /** An input record cannot be deserialized. */
    DESERIALIZATION(StreamsConfig.DESERIALIZATION_EXCEPTION_HANDLER_CLASS_CONFIG),
    /** A processor throws while processing, punctuating or emitting results for a commit. */
    PROCESSING(StreamsConfig.PROCESSING_EXCEPTION_HANDLER_CLASS_CONFIG),
    /** An output record cannot be serialized, or the log rejects it. */
    PRODUCTION(StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG);

    private final String setting;

    FaultKind(String setting) {
        this.setting = setting;
    }

    /** Returns the configuration key of this stage's exception handler. */
    String setting() {
        return setting;
    }
}
