package io.streamwright.runtime;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Window;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.rows.TopicDecoder;
import io.streamwright.runtime.inspection.Inspector;
import io.streamwright.runtime.query.KeyLookup;
import io.streamwright.runtime.query.RoutedQueries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/** The parts of an application that its inspector reads. Thread-safe. */
record InspectedInstance(
        Topology topology,
        StreamsConfig config,
        Supplier<InstanceStatus> statusSource,
        Supplier<ApplicationRole> roleSource,
        Supplier<Set<String>> outdatedSource,
        Supplier<Map<MetricName, ? extends Metric>> metricsSource,
        Supplier<Optional<RunningApp>> running,
        KeyLookup keys,
        RoutedQueries routed,
        TopicDecoder decoder)
        implements Inspector.Instance {

    @Override
    public byte[] serveQuery(byte[] request) {
        return routed.serve(request);
    }

    @Override
    public Optional<Object> decode(String topic, LogRecord record, boolean isKey) {
        return decoder.decode(topic, record, isKey);
    }

    @Override
    public List<String> peers() {
        return routed.peers();
    }

    @Override
    public int applicationTasks() {
        return running.get().map(RunningApp::applicationTasks).orElse(0);
    }

    @Override
    public SortedMap<String, String> settings() {
        return config.displayedSettings();
    }

    @Override
    public ApplicationRole role() {
        return roleSource.get();
    }

    @Override
    public Set<String> outdatedOutputs() {
        return outdatedSource.get();
    }

    @Override
    public InstanceStatus status() {
        return statusSource.get();
    }

    @Override
    public Map<MetricName, ? extends Metric> metrics() {
        return metricsSource.get();
    }

    @Override
    public Optional<EngineLog> log() {
        return running.get().map(RunningApp::log);
    }

    @Override
    public List<Inspector.StoreEntry> lookUp(String store, String key, int limit) {
        return keys.find(store, key, limit, routed).stream()
                .map(entry -> new Inspector.StoreEntry(
                        entry.task(),
                        entry.value(),
                        entry.timestampMs(),
                        entry.window().stream().mapToLong(Window::start).findAny(),
                        entry.window().stream().mapToLong(Window::end).findAny()))
                .toList();
    }
}
