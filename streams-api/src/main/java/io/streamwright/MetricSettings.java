package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import io.streamwright.Setting.Presence;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor.RecordingLevel;

/** Defines the metrics settings. */
final class MetricSettings {
    private MetricSettings() {}

    static final List<Setting> SETTINGS = List.of(
            new Setting(
                    StreamsConfig.METRIC_REPORTER_CLASSES_CONFIG,
                    LIST,
                    Presence.defaultsTo(List.of(JmxReporter.class.getName())),
                    LOW,
                    Rule.any("names of classes that implement " + MetricsReporter.class.getName()),
                    "The metrics reporters. An empty list disables JMX."),
            new Setting(
                    StreamsConfig.METRICS_RECORDING_LEVEL_CONFIG,
                    STRING,
                    Presence.defaultsTo(RecordingLevel.INFO.name()),
                    LOW,
                    Rule.oneOf(RecordingLevel.INFO.name(), RecordingLevel.DEBUG.name(), RecordingLevel.TRACE.name()),
                    "The most detailed level of sensors that record."),
            new Setting(
                    StreamsConfig.METRICS_NUM_SAMPLES_CONFIG,
                    INT,
                    Presence.defaultsTo(2),
                    LOW,
                    Rule.atLeast(1, "samples"),
                    "The number of samples behind rates, averages and maxima."),
            new Setting(
                    StreamsConfig.METRICS_SAMPLE_WINDOW_MS_CONFIG,
                    LONG,
                    Presence.defaultsTo(TimeUnit.SECONDS.toMillis(30)),
                    LOW,
                    Rule.atLeast(1, "ms"),
                    "The length of a sample."),
            new Setting(
                    StreamsConfig.BUILT_IN_METRICS_VERSION_CONFIG,
                    STRING,
                    Presence.defaultsTo(StreamsConfig.METRICS_LATEST),
                    LOW,
                    Rule.oneOf(StreamsConfig.METRICS_LATEST),
                    "The version of the metric names."));

    static MetricConfig config(StreamsConfig config) {
        return new MetricConfig()
                .samples(config.getInt(StreamsConfig.METRICS_NUM_SAMPLES_CONFIG))
                .timeWindow(config.getLong(StreamsConfig.METRICS_SAMPLE_WINDOW_MS_CONFIG), TimeUnit.MILLISECONDS)
                .recordLevel(RecordingLevel.forName(config.getString(StreamsConfig.METRICS_RECORDING_LEVEL_CONFIG)));
    }
}
