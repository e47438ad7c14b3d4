package io.streamwright.runtime;

import com.google.common.io.Resources;
import io.streamwright.StreamsConfig;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogGauge;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.store.memory.StateMemory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Publishes the metrics that describe an instance as a whole. */
final class InstanceMetrics {
    private static final String GROUP = "stream-metrics";

    /** In the order of the numbers that Kafka Streams reports for them (KIP-1091). */
    private static final List<String> STATES =
            List.of("CREATED", "REBALANCING", "RUNNING", "PENDING_SHUTDOWN", "NOT_RUNNING", "PENDING_ERROR", "ERROR");

    private InstanceMetrics() {}

    /** Creates the registry of an application, with the metrics that exist before it starts. */
    static AppMetrics create(StreamsConfig config, RuntimeSettings settings, Vitals vitals, String topology) {
        InstanceIdentity identity = settings.identity();
        boolean isInspected =
                !config.getString(StreamsConfig.INSPECT_LISTEN_CONFIG).isEmpty();
        var metrics =
                new AppMetrics(identity.clientId(), config.metricConfig(), config.metricsReporters(), isInspected);
        MetricGroup instance = metrics.instanceGroup(GROUP);
        instance.gauge("state", "The state of the application", vitals.state());
        instance.gauge("application-id", "The id of the application", settings::applicationId);
        instance.gauge("topology-description", "The description of the topology", () -> topology);
        String version = version();
        instance.gauge("version", "The version of Streamwright", () -> version);
        instance.gauge(
                "drained",
                "1 while a drain keeps the instance from reading its input, and otherwise 0",
                () -> vitals.isDrained().getAsBoolean() ? 1 : 0);
        instance.gauge(
                "outdated-outputs",
                "The number of outputs that may differ from their tables until they are mended",
                vitals.outdatedOutputs()::getAsInt);
        Supplier<ApplicationRole> role = vitals.role();
        instance.gauge(
                "role", "The role of the application in words", () -> role.get().toString());
        instance.gauge(
                "shadow",
                "1 while the application is a shadow, and otherwise 0",
                () -> role.get().isShadow() ? 1 : 0);
        instance.gauge(
                "retired",
                "1 once a switch has retired the application, and otherwise 0",
                () -> role.get().isRetired() ? 1 : 0);
        instance.gauge("alive-stream-threads", "The number of running threads", vitals.threads()::getAsInt);
        instance.value(
                "failed-stream-threads",
                "The number of failures that reached the uncaught exception handler",
                vitals.uncaught()::getAsLong);
        instance.gauge(
                "state-memory-used-bytes",
                "The heap that caches state in this process",
                StateMemory.PROCESS::usedBytes);
        instance.gauge(
                "state-memory-max-bytes",
                "The limit for the heap that caches state in this process",
                () -> Math.min(StateMemory.PROCESS.maxBytes(), settings.task().stateMemoryMaxBytes()));

        MetricGroup process =
                instance.child(GROUP, "process-id", identity.process().toString());
        int level = config.metricConfig().recordLevel().id;
        process.gauge("recording-level", "The recording level: 0 for INFO, 1 for DEBUG, 2 for TRACE", () -> level);
        process.child(GROUP, "application-id", settings.applicationId())
                .gauge(
                        "client-state",
                        "The state of the application as a number",
                        () -> STATES.indexOf(vitals.state().get()));
        return metrics;
    }

    private static String version() {
        URL file = AppMetrics.class.getResource("version.txt");
        try {
            // A repackaged jar may lack the file.
            return file == null
                    ? "unknown"
                    : Resources.toString(file, StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Adds the measurements of the log and the metrics of its clients. */
    static void addLog(AppMetrics metrics, EngineLog log) {
        MetricGroup group = metrics.instanceGroup("stream-log-metrics");
        for (LogGauge gauge : log.gauges()) {
            group.gauge(gauge.name(), gauge.description(), gauge.value()::getAsLong);
        }
        metrics.includeClients(log.clientMetrics());
    }

    /** Suppliers of an application's state, its running threads and its calls of the uncaught exception handler. */
    record Vitals(
            Supplier<String> state,
            IntSupplier threads,
            LongSupplier uncaught,
            BooleanSupplier isDrained,
            IntSupplier outdatedOutputs,
            Supplier<ApplicationRole> role) {}
}
