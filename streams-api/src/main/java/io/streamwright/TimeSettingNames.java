package io.streamwright;

/** The names of the settings about event time. */
interface TimeSettingNames {
    /** Whether time behind a repartition follows the slowest upstream task. Default true; false behaves as Kafka Streams. */
    String WATERMARKS_ENABLED_CONFIG = "watermarks.enabled";

    /** How long an upstream task without unread input or output holds time back. Milliseconds; default 1,000. */
    String WATERMARK_IDLE_MS_CONFIG = "watermark.idle.ms";

    /**
     * After how long the time of a caught-up source partition without new records advances at the pace of the wall clock.
     * Milliseconds; default -1, never.
     */
    String SOURCE_IDLE_ADVANCE_MS_CONFIG = "source.idle.advance.ms";

    /**
     * How far a timestamp may be ahead of the wall clock before its record goes to the processing exception handler.
     * Milliseconds; default -1, no limit.
     */
    String MAX_TIMESTAMP_AHEAD_MS_CONFIG = "max.timestamp.ahead.ms";

    /** The topic to which late records are written, in the transaction that drops them. Default: none. */
    String LATE_RECORDS_TOPIC_CONFIG = "late.records.topic";
}
