package io.streamwright.log.kafka;

import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.jspecify.annotations.Nullable;

/**
 * Registers an application's metrics with the clients that push them to the brokers (KIP-1076).
 *
 * <p>The admin client has those of the instance, and the global consumer those of its thread. The group member has those of
 * all other threads: a consumer pushes only while it is polled, and a worker may have no partitions, or poll its other consumer.
 *
 * <p><b>Rule:</b> a client gets metrics once it has a client instance id, which only brokers that collect metrics assign. Each
 * registration costs time and heap, and an application can have a hundred thousand metrics.
 *
 * <p>Confined to the thread that calls {@link #update}. The clients allow these calls from any thread.
 */
final class MetricsPush {
    private static final String INSTANCE_GROUP = "stream-metrics";
    private static final String THREAD_TAG = "thread-id";

    /** The reporter of each client that has metrics. */
    private final IdentityHashMap<Object, MetricsReporter> reporters = new IdentityHashMap<>();

    /** Registers the metrics with the clients that have got an id, and forgets the consumers that are not listed. */
    void update(
            Metrics registry,
            String globalThread,
            Admin admin,
            List<Consumer<byte[], byte[]>> members,
            List<Consumer<byte[], byte[]>> globals) {
        if (!VersionedCalls.HAS_METRIC_SUBSCRIPTIONS) {
            return;
        }
        for (Object client : List.copyOf(reporters.keySet())) {
            if (!client.equals(admin) && !members.contains(client) && !globals.contains(client)) {
                registry.removeReporter(reporters.remove(client));
            }
        }
        if (isDue(admin, admin::clientInstanceId)) {
            add(
                    registry,
                    admin,
                    new Reporter(name -> name.group().equals(INSTANCE_GROUP), VersionedCalls.subscription(admin)));
        }
        Predicate<MetricName> isGlobal = name -> globalThread.equals(name.tags().get(THREAD_TAG));
        Predicate<MetricName> isOfOtherThread = name -> name.tags().containsKey(THREAD_TAG) && !isGlobal.test(name);
        members.forEach(member -> addIfDue(registry, member, isOfOtherThread));
        globals.forEach(global -> addIfDue(registry, global, isGlobal));
    }

    private void addIfDue(Metrics registry, Consumer<?, ?> consumer, Predicate<MetricName> selected) {
        if (isDue(consumer, consumer::clientInstanceId)) {
            add(registry, consumer, new Reporter(selected, VersionedCalls.subscription(consumer)));
        }
    }

    private boolean isDue(Object client, Function<Duration, @Nullable Uuid> instanceId) {
        try {
            return !reporters.containsKey(client) && instanceId.apply(Duration.ZERO) != null;
        } catch (IllegalStateException | UnsupportedOperationException pushesNone) {
            return false; // enable.metrics.push is false, or a KafkaClientSupplier's client lacks the feature
        }
    }

    private void add(Metrics registry, Object client, Reporter reporter) {
        reporters.put(client, reporter);
        registry.addReporter(reporter);
    }

    /** The calls with which a client takes and drops a metric. */
    record Subscription(
            java.util.function.Consumer<KafkaMetric> register, java.util.function.Consumer<KafkaMetric> unregister) {}

    private record Reporter(Predicate<MetricName> selected, Subscription client) implements MetricsReporter {
        @Override
        public void init(List<KafkaMetric> metrics) {
            metrics.forEach(this::metricChange);
        }

        @Override
        public void metricChange(KafkaMetric metric) {
            if (selected.test(metric.metricName())) {
                client.register().accept(metric);
            }
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {
            if (selected.test(metric.metricName())) {
                client.unregister().accept(metric);
            }
        }

        @Override
        public void configure(Map<String, ?> configs) {}

        @Override
        public void close() {}
    }
}
