package io.streamwright.metrics;

import io.streamwright.StreamsMetrics;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.CumulativeCount;
import org.apache.kafka.common.metrics.stats.CumulativeSum;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.WindowedCount;

/** The metrics registry of an application instance. Thread-safe. */
public final class AppMetrics implements StreamsMetrics, AutoCloseable {
    /** The prefix that reporters add to names. Matches Kafka Streams, so that dashboards keep working. */
    private static final String NAMESPACE = "kafka.streams";

    private static final String CLIENT_GROUP = "stream-metrics";

    private final String clientId;
    private final Metrics registry;

    /**
     * Creates a registry.
     *
     * @param clientId the {@code client-id} tag of instance-level metrics
     * @param reporters must be configured; closed with the registry
     */
    public AppMetrics(String clientId, MetricConfig config, List<MetricsReporter> reporters) {
        this.clientId = clientId;
        this.registry = new Metrics(config);
        for (MetricsReporter reporter : reporters) {
            reporter.contextChange(new KafkaMetricsContext(NAMESPACE));
            registry.addReporter(reporter);
        }
    }

    /** Adds an instance-level gauge, which calls the supplier on each read. */
    public <T> void addClientGauge(String name, String description, Supplier<T> value) {
        Gauge<T> gauge = (config, now) -> value.get();
        registry.addMetric(registry.metricName(name, CLIENT_GROUP, description, Map.of("client-id", clientId)), gauge);
    }

    /** Adds or replaces a gauge, which calls the supplier on each read. */
    <T> MetricName addGauge(
            String name, String group, String description, Map<String, String> tags, Supplier<T> value) {
        MetricName metric = registry.metricName(name, group, description, tags);
        Gauge<T> gauge = (config, now) -> value.get();
        registry.removeMetric(metric);
        registry.addMetric(metric, gauge);
        return metric;
    }

    void remove(MetricName metric) {
        registry.removeMetric(metric);
    }

    @Override
    public Map<MetricName, ? extends Metric> metrics() {
        return Collections.unmodifiableMap(registry.metrics());
    }

    @Override
    public Sensor addLatencyRateTotalSensor(
            String scopeName,
            String entityName,
            String operationName,
            Sensor.RecordingLevel recordingLevel,
            String... tags) {
        Sensor sensor = addRateTotalSensor(scopeName, entityName, operationName, recordingLevel, tags);
        String group = groupOf(scopeName);
        Map<String, String> allTags = tagsOf(scopeName, entityName, tags);
        sensor.add(
                registry.metricName(
                        operationName + "-latency-avg", group, "The average latency of " + operationName, allTags),
                new Avg());
        sensor.add(
                registry.metricName(
                        operationName + "-latency-max", group, "The maximum latency of " + operationName, allTags),
                new Max());
        return sensor;
    }

    @Override
    public Sensor addRateTotalSensor(
            String scopeName,
            String entityName,
            String operationName,
            Sensor.RecordingLevel recordingLevel,
            String... tags) {
        Objects.requireNonNull(scopeName, "scopeName");
        Objects.requireNonNull(entityName, "entityName");
        Objects.requireNonNull(operationName, "operationName");
        Map<String, String> allTags = tagsOf(scopeName, entityName, tags);
        Sensor sensor = addSensor("entity." + entityName + "." + operationName, recordingLevel);
        String group = groupOf(scopeName);
        sensor.add(
                registry.metricName(
                        operationName + "-rate",
                        group,
                        "The average number of " + operationName + " operations per second",
                        allTags),
                new Rate(new WindowedCount()));
        sensor.add(
                registry.metricName(
                        operationName + "-total",
                        group,
                        "The total number of " + operationName + " operations",
                        allTags),
                new CumulativeCount());
        return sensor;
    }

    @Override
    public Sensor addSensor(String name, Sensor.RecordingLevel recordingLevel) {
        return registry.sensor(ofThisThread(name), recordingLevel);
    }

    @Override
    public Sensor addSensor(String name, Sensor.RecordingLevel recordingLevel, Sensor... parents) {
        return registry.sensor(ofThisThread(name), recordingLevel, parents);
    }

    /**
     * Prefixes a sensor name with the current thread's name, because tasks on different threads use the same sensor
     * names.
     */
    private static String ofThisThread(String name) {
        return "external." + Thread.currentThread().getName() + "." + Objects.requireNonNull(name, "name");
    }

    private static String groupOf(String scope) {
        return "stream-" + scope + "-metrics";
    }

    private static Map<String, String> tagsOf(String scope, String entity, String... more) {
        if (more.length % 2 != 0) {
            throw new IllegalArgumentException(
                    "tags must be key-value pairs, but " + more.length + " were given: " + String.join(", ", more));
        }
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put("thread-id", Thread.currentThread().getName());
        tags.put(scope + "-id", entity);
        for (int index = 0; index < more.length; index += 2) {
            tags.put(more[index], more[index + 1]);
        }
        return tags;
    }

    @Override
    public void removeSensor(Sensor sensor) {
        registry.removeSensor(sensor.name());
    }

    /** Returns the sensor for the metrics {@code <what>-rate} and {@code <what>-total}, adding it if necessary. */
    Sensor addEvents(String what, String group, Map<String, String> tags, Sensor... parents) {
        Sensor sensor = registry.sensor(group + tags + what, Sensor.RecordingLevel.INFO, parents);
        if (!sensor.hasMetrics()) {
            sensor.add(
                    registry.metricName(what + "-rate", group, "The number of " + what + " events per second", tags),
                    new Rate());
            sensor.add(
                    registry.metricName(what + "-total", group, "The total number of " + what + " events", tags),
                    new CumulativeSum());
        }
        return sensor;
    }

    /** Closes the registry and its reporters. */
    @Override
    public void close() {
        registry.close();
    }
}
