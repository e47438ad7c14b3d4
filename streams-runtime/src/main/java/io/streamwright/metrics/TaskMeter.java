package io.streamwright.metrics;

import io.streamwright.WaitingWindows;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.processor.TaskId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Sensor;

/**
 * Publishes a task's counters as task-level and thread-level metrics. Confined to the stream thread that runs the task.
 */
public final class TaskMeter {
    private static final String TASK_GROUP = "stream-task-metrics";
    private static final String THREAD_GROUP = "stream-thread-metrics";
    private static final String NODE_GROUP = "stream-processor-node-metrics";

    private final AppMetrics metrics;
    private final List<Sensor> sensors = new ArrayList<>();
    private final List<MetricName> gauges = new ArrayList<>();
    private final Map<String, String> tags;
    private final Sensor processed;
    private final Sensor dropped;
    private final Sensor commits;
    private final Sensor aborts;
    private final Map<ErrorCategory, Sensor> errors = new EnumMap<>(ErrorCategory.class);
    private final Map<DropSite, Sensor> dropSensors = new HashMap<>();
    private final Map<DropSite, Long> reportedDrops = new HashMap<>();
    private TaskCounters reported = TaskCounters.NONE;
    // Volatile: gauges are read by any thread.
    private volatile Optional<WaitingWindows> waiting = Optional.empty();
    private volatile int openIterators;

    /**
     * Registers the metrics of a task.
     *
     * @param thread the name of its stream thread, for the {@code thread-id} tag
     */
    public TaskMeter(AppMetrics metrics, TaskId task, String thread) {
        this.metrics = metrics;
        this.tags = Map.of("thread-id", thread, "task-id", task.toString());
        Map<String, String> threadTags = Map.of("thread-id", thread);
        this.processed = sensor("process", metrics.addEvents("process", THREAD_GROUP, threadTags));
        this.dropped = sensor("dropped-records");
        this.commits = sensor("commit", metrics.addEvents("commit", THREAD_GROUP, threadTags));
        this.aborts = sensor("abort", metrics.addEvents("abort", THREAD_GROUP, threadTags));
        for (ErrorCategory category : ErrorCategory.values()) {
            String what = "error-" + category.name().toLowerCase(Locale.ROOT).replace('_', '-');
            errors.put(category, sensor(what));
        }
        gauges.add(
                metrics.addGauge("open-iterators", TASK_GROUP, "The number of open iterators on the stores", tags, () ->
                        (long) openIterators));
        gauge(
                "waiting-windows",
                "The number of windows waiting for stream time",
                windows -> (long) windows.count(),
                0L);
        gauge("waiting-windows-oldest-end", "The earliest end of a waiting window", WaitingWindows::oldestEndMs, -1L);
        gauge(
                "waiting-windows-stream-time",
                "The stream time of the task with waiting windows",
                WaitingWindows::streamTimeMs,
                -1L);
        gauge(
                "waiting-windows-slowest-input",
                "The input partition that is the farthest behind",
                windows -> windows.slowestInput().toString(),
                "");
    }

    private <T> void gauge(String name, String description, Function<WaitingWindows, T> value, T otherwise) {
        gauges.add(metrics.addGauge(
                name, TASK_GROUP, description, tags, () -> waiting.map(value).orElse(otherwise)));
    }

    private Sensor sensor(String what, Sensor... parents) {
        Sensor sensor = metrics.addEvents(what, TASK_GROUP, tags, parents);
        sensors.add(sensor);
        return sensor;
    }

    /** Records the increase of the counters since the last report. */
    public void report(TaskCounters counted) {
        if (counted.equals(reported)) {
            return;
        }
        record(processed, counted.processed() - reported.processed());
        record(dropped, counted.dropped() - reported.dropped());
        record(commits, counted.commits() - reported.commits());
        record(aborts, counted.aborts() - reported.aborts());
        errors.forEach((category, sensor) -> record(sensor, counted.errorsOf(category) - reported.errorsOf(category)));
        reported = counted;
    }

    /** Updates the gauges for windows waiting on event time and for open store iterators. */
    public void report(Optional<WaitingWindows> waitingNow, int openIteratorsNow) {
        waiting = waitingNow;
        openIterators = openIteratorsNow;
    }

    /** Records the increase in dropped records since the last report. */
    public void reportDrops(Map<DropSite, Long> drops) {
        drops.forEach((site, count) -> record(
                dropSensors.computeIfAbsent(site, this::dropSensor), count - reportedDrops.getOrDefault(site, 0L)));
        reportedDrops.putAll(drops);
    }

    private Sensor dropSensor(DropSite site) {
        Map<String, String> siteTags = new TreeMap<>(tags);
        siteTags.put("processor-node-id", site.node());
        siteTags.put("reason", site.reason());
        Sensor sensor = metrics.addEvents("operator-drops", NODE_GROUP, siteTags);
        sensors.add(sensor);
        return sensor;
    }

    private static void record(Sensor sensor, long events) {
        if (events > 0) {
            sensor.record((double) events);
        }
    }

    /** Removes the metrics of the task. */
    public void close() {
        sensors.forEach(metrics::removeSensor);
        gauges.forEach(metrics::remove);
    }
}
