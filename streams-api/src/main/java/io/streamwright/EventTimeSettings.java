package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Values;
import java.util.List;

/** The definitions of the settings about event time. */
final class EventTimeSettings {
    static final List<Setting> SETTINGS = List.of(
            Setting.flag(
                    StreamsConfig.WATERMARKS_ENABLED_CONFIG,
                    true,
                    MEDIUM,
                    "Whether time waits for the slowest upstream task, for results that operators hold, and for tables."),
            Setting.ms(
                    StreamsConfig.WATERMARK_IDLE_MS_CONFIG,
                    1_000,
                    0,
                    MEDIUM,
                    "How long an upstream task without unread input or output holds time back."),
            Setting.ms(
                    StreamsConfig.SOURCE_IDLE_ADVANCE_MS_CONFIG,
                    -1,
                    -1,
                    MEDIUM,
                    "After how long the time of an idle source follows the wall clock; -1: never."),
            Setting.ms(
                    StreamsConfig.STREAM_TIME_MAX_AHEAD_MS_CONFIG,
                    1_000,
                    -1,
                    MEDIUM,
                    "How far a record may be ahead of the wall clock and still advance stream time; -1: no limit."),
            Setting.ms(
                    StreamsConfig.MAX_TIMESTAMP_AHEAD_MS_CONFIG,
                    -1,
                    -1,
                    MEDIUM,
                    "How far a record may be ahead of the wall clock before it is rejected; -1: no limit."),
            new Setting(
                    StreamsConfig.LATE_RECORDS_TOPIC_CONFIG,
                    Values.optional(STRING, Rule.topicName(), "Leave it out to only count late records."),
                    MEDIUM,
                    "Topic to which late records are written."));

    private EventTimeSettings() {}
}
