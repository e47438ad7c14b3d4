package io.streamwright.micrometer;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;

/**
 * The meters that mirror an application's metrics in one registry. Thread-safe.
 *
 * <p>Prometheus requires the same tag keys of all meters with one name. Where Kafka has a metric at several levels of
 * detail, only the most detailed is bound. Where the keys differ otherwise, as between types of stores, the missing
 * ones get an empty value, which Prometheus treats as absent.
 */
final class BoundMeters {
    private static final Set<String> SKIPPED_GROUPS = Set.of("app-info", "kafka-metrics-count");

    /** Named like counters in Kafka Streams, but they can decrease. */
    private static final Set<String> NOT_COUNTERS = Set.of("restore-remaining-records-total", "cache-size-bytes-total");

    private final MeterRegistry registry;
    private final Tags commonTags;
    private final Map<Id, Bound> bound = new HashMap<>();

    private Map<MetricName, Metric> followed = Map.of();
    private boolean closed;

    BoundMeters(MeterRegistry registry, Tags commonTags) {
        this.registry = registry;
        this.commonTags = commonTags;
    }

    /** Adds and removes meters so that they match the metrics. */
    synchronized void follow(Map<MetricName, ? extends Metric> metrics) {
        Map<MetricName, Metric> current = new HashMap<>();
        metrics.forEach(current::put);
        if (closed || current.equals(followed)) {
            return;
        }
        Map<Id, Metric> wanted = byMeter(current);
        for (Id id : Set.copyOf(bound.keySet())) {
            if (!wanted.containsKey(id)) {
                remove(id);
            }
        }
        wanted.forEach(this::bind);
        followed = current;
    }

    private static Map<Id, Metric> byMeter(Map<MetricName, Metric> metrics) {
        Map<String, Set<Set<String>>> keysByName = new HashMap<>();
        metrics.keySet()
                .forEach(name -> keysByName
                        .computeIfAbsent(meterName(name), _ -> new HashSet<>())
                        .add(name.tags().keySet()));
        Map<Id, Metric> byMeter = new HashMap<>();
        metrics.forEach((name, metric) -> {
            String meterName = meterName(name);
            Set<String> keys = name.tags().keySet();
            Set<Set<String>> variants = keysByName.getOrDefault(meterName, Set.of());
            if (!SKIPPED_GROUPS.contains(name.group())
                    && variants.stream().noneMatch(other -> other.size() > keys.size() && other.containsAll(keys))) {
                Map<String, String> tags = new HashMap<>();
                variants.forEach(other ->
                        other.forEach(key -> tags.put(dotted(key), name.tags().getOrDefault(key, ""))));
                byMeter.put(new Id(meterName, tags), metric);
            }
        });
        return byMeter;
    }

    private static String meterName(MetricName name) {
        return dotted("kafka." + name.group().replace("-metrics", "") + "." + name.name());
    }

    private static String dotted(String name) {
        return name.replace('-', '.');
    }

    private void bind(Id id, Metric metric) {
        Bound existing = bound.get(id);
        if (existing != null) {
            existing.source().set(metric); // its task may have been reopened
        } else if (metric.metricValue() instanceof Number) {
            var source = new AtomicReference<>(metric);
            bound.put(id, new Bound(register(id, metric.metricName(), source), source));
        }
    }

    private Meter register(Id id, MetricName name, AtomicReference<Metric> source) {
        Tags tags = commonTags;
        for (Map.Entry<String, String> tag : id.tags().entrySet()) {
            tags = tags.and(tag.getKey(), tag.getValue());
        }
        return name.name().endsWith("-total") && !NOT_COUNTERS.contains(name.name())
                ? FunctionCounter.builder(id.name(), source, BoundMeters::value)
                        .tags(tags)
                        .description(name.description())
                        .register(registry)
                : Gauge.builder(id.name(), source, BoundMeters::value)
                        .tags(tags)
                        .description(name.description())
                        .register(registry);
    }

    private static double value(AtomicReference<Metric> source) {
        Metric metric = source.get();
        return metric != null && metric.metricValue() instanceof Number number ? number.doubleValue() : Double.NaN;
    }

    private void remove(Id id) {
        Bound removed = bound.remove(id);
        if (removed != null) {
            registry.remove(removed.meter());
        }
    }

    /** Removes all meters for good. */
    synchronized void close() {
        closed = true;
        followed = Map.of();
        Set.copyOf(bound.keySet()).forEach(this::remove);
    }

    private record Id(String name, Map<String, String> tags) {}

    /** A meter with the object that it reads, to which Micrometer keeps only a weak reference. */
    private record Bound(Meter meter, AtomicReference<Metric> source) {}
}
