package io.streamwright;

import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;

import io.streamwright.Setting.Values;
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
                    Values.defaultsTo(
                            List.of(JmxReporter.class.getName()),
                            Rule.any("names of classes that implement " + MetricsReporter.class.getName())),
                    LOW,
                    "The metrics reporters. An empty list disables JMX."),
            new Setting(
                    StreamsConfig.METRICS_RECORDING_LEVEL_CONFIG,
                    Values.oneOf(RecordingLevel.INFO.name(), RecordingLevel.DEBUG.name(), RecordingLevel.TRACE.name()),
                    LOW,
                    "The most detailed level of sensors that record."),
            new Setting(
                    StreamsConfig.METRICS_NUM_SAMPLES_CONFIG,
                    Values.number(2, 1, "samples"),
                    LOW,
                    "The number of samples behind rates, averages and maxima."),
            new Setting(
                    StreamsConfig.METRICS_SAMPLE_WINDOW_MS_CONFIG,
                    Values.number(TimeUnit.SECONDS.toMillis(30), 1, "ms"),
                    LOW,
                    "The length of a sample."),
            new Setting(
                    StreamsConfig.BUILT_IN_METRICS_VERSION_CONFIG,
                    Values.oneOf(StreamsConfig.METRICS_LATEST),
                    LOW,
                    "The version of the metric names."));

    static MetricConfig config(StreamsConfig config) {
        return new MetricConfig()
                .samples(config.getInt(StreamsConfig.METRICS_NUM_SAMPLES_CONFIG))
                .timeWindow(config.getLong(StreamsConfig.METRICS_SAMPLE_WINDOW_MS_CONFIG), TimeUnit.MILLISECONDS)
                .recordLevel(RecordingLevel.forName(config.getString(StreamsConfig.METRICS_RECORDING_LEVEL_CONFIG)));
    }
}
