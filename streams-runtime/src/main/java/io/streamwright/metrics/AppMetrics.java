package io.streamwright.metrics;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.TaskId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.KafkaMetricsContext;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.metrics.Sensor;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.CumulativeCount;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Rate;
import org.apache.kafka.common.metrics.stats.WindowedCount;
import org.apache.kafka.common.utils.Time;

/** The metrics registry of an application instance. Thread-safe. */
public final class AppMetrics implements StreamsMetrics, AutoCloseable {
    /** The prefix that reporters add to names. Matches Kafka Streams, so that dashboards keep working. */
    private static final String NAMESPACE = "kafka.streams";

    private final String clientId;
    private final Metrics registry;
    private final boolean isDetailed;
    private final Map<String, WorkerMeter> workers = new ConcurrentHashMap<>();

    // Volatile: set by the thread that starts the application.
    private volatile Map<MetricName, ? extends Metric> clientMetrics = Map.of();

    /**
     * Creates a registry.
     *
     * @param clientId the {@code client-id} tag of instance-level metrics
     * @param reporters must be configured; closed with the registry
     * @param isInspected whether the inspector runs, which shows detailed metrics at any recording level
     */
    public AppMetrics(String clientId, MetricConfig config, List<MetricsReporter> reporters, boolean isInspected) {
        this.isDetailed = isInspected || config.recordLevel() != Sensor.RecordingLevel.INFO;
        this.clientId = clientId;
        this.registry =
                new Metrics(config, new ArrayList<>(reporters), Time.SYSTEM, new KafkaMetricsContext(NAMESPACE));
    }

    /** Returns the registry, so that clients can push its metrics to the brokers. */
    public Metrics registry() {
        return registry;
    }

    /** Returns a new group with the tag {@code client-id}. */
    public MetricGroup instanceGroup(String group) {
        return new MetricGroup(registry, group, Map.of("client-id", clientId), isDetailed);
    }

    /** Returns a new group with the tag {@code thread-id}. */
    public MetricGroup threadGroup(String group, String thread) {
        return new MetricGroup(registry, group, Map.of("thread-id", thread), isDetailed);
    }

    /** Returns a new group for a task that no worker runs. */
    public MetricGroup taskGroup(String thread, TaskId task) {
        return threadGroup("stream-thread-metrics", thread).detached("stream-task-metrics", "task-id", task.toString());
    }

    /** Returns the meter of a worker, which keeps its totals when the test driver restarts that worker. */
    public WorkerMeter worker(String thread, UUID process) {
        return workers.computeIfAbsent(
                thread, _ -> new WorkerMeter(threadGroup("stream-thread-metrics", thread), process.toString()));
    }

    /** Removes the metrics of a worker that was removed from a running application. */
    public void removeWorker(String thread) {
        WorkerMeter removed = workers.remove(thread);
        if (removed != null) {
            removed.close();
        }
    }

    /** Adds a live view of the metrics of Kafka's clients to {@link #withClients}. The clients have their own reporters. */
    public void includeClients(Map<MetricName, ? extends Metric> metrics) {
        clientMetrics = metrics;
    }

    /** Returns a live, unmodifiable view of this registry and those of Kafka's clients. */
    public Map<MetricName, Metric> withClients() {
        return new MergedMetrics(() -> List.of(registry.metrics(), clientMetrics));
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

    /** Closes the registry and its reporters. */
    @Override
    public void close() {
        registry.close();
    }
}
