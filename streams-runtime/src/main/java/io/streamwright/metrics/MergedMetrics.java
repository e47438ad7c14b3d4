package io.streamwright.metrics;

import com.google.common.collect.ForwardingMap;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.jspecify.annotations.Nullable;

/** A live, unmodifiable view of several registries. Its key, value and entry collections are snapshots. Thread-safe. */
public final class MergedMetrics extends ForwardingMap<MetricName, Metric> {
    private final Supplier<List<Map<MetricName, ? extends Metric>>> registries;

    /** Creates a view that asks for the current registries on each access. */
    public MergedMetrics(Supplier<List<Map<MetricName, ? extends Metric>>> registries) {
        this.registries = registries;
    }

    @Override
    protected Map<MetricName, Metric> delegate() {
        Map<MetricName, Metric> all = new HashMap<>();
        // Unlike putAll, this takes a single snapshot of a registry that is merged itself.
        registries.get().forEach(registry -> registry.forEach(all::putIfAbsent));
        return Collections.unmodifiableMap(all);
    }

    @Override
    public @Nullable Metric get(@Nullable Object name) {
        for (Map<MetricName, ? extends Metric> registry : registries.get()) {
            Metric metric = name == null ? null : registry.get(name);
            if (metric != null) {
                return metric;
            }
        }
        return null;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }
}
