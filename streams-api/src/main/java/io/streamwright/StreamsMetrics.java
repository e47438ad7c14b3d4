package io.streamwright;

import java.util.Map;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Sensor;

/**
 * The application's metrics registry, which also accepts custom sensors. Groups, names and tags match those of Kafka
 * Streams. Thread-safe.
 */
public interface StreamsMetrics {

    /** Returns an unmodifiable live view of all metrics, which reflects later additions and removals. */
    Map<MetricName, ? extends Metric> metrics();

    /**
     * Adds a sensor for an operation's average and maximum latency, rate and total count. Its metrics are in group
     * {@code stream-<scopeName>-metrics}, tagged with the calling thread.
     *
     * @param scopeName the kind of component that is measured
     * @param entityName the component's name, used as the value of the {@code <scopeName>-id} tag
     * @param operationName the prefix of the metric names
     * @param recordingLevel the least detailed {@code metrics.recording.level} at which the sensor records
     * @param tags additional tags, as alternating keys and values
     * @throws IllegalArgumentException if {@code tags} has an odd length
     */
    Sensor addLatencyRateTotalSensor(
            String scopeName,
            String entityName,
            String operationName,
            Sensor.RecordingLevel recordingLevel,
            String... tags);

    /**
     * Adds a sensor for an operation's rate and total count. Its metrics are in group {@code
     * stream-<scopeName>-metrics}, tagged with the calling thread.
     *
     * @param scopeName the kind of component that is measured
     * @param entityName the component's name, used as the value of the {@code <scopeName>-id} tag
     * @param operationName the prefix of the metric names
     * @param recordingLevel the least detailed {@code metrics.recording.level} at which the sensor records
     * @param tags additional tags, as alternating keys and values
     * @throws IllegalArgumentException if {@code tags} has an odd length
     */
    Sensor addRateTotalSensor(
            String scopeName,
            String entityName,
            String operationName,
            Sensor.RecordingLevel recordingLevel,
            String... tags);

    /**
     * Adds an empty sensor, to which the caller can add metrics. Calls with the same name on the same thread return the
     * same sensor.
     */
    Sensor addSensor(String name, Sensor.RecordingLevel recordingLevel);

    /** Adds a sensor without metrics, whose values are also recorded by its parents. */
    Sensor addSensor(String name, Sensor.RecordingLevel recordingLevel, Sensor... parents);

    /** Removes a sensor with its metrics. */
    void removeSensor(Sensor sensor);
}
