package io.streamwright.metrics;

import io.streamwright.loop.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.metrics.Gauge;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.metrics.MetricValueProvider;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.stats.Avg;
import org.apache.kafka.common.metrics.stats.CumulativeSum;
import org.apache.kafka.common.metrics.stats.Max;
import org.apache.kafka.common.metrics.stats.Min;

/**
 * Metrics that share a group name and tags, and are removed together.
 *
 * <p>Values are computed when they are read, by the reading thread. A supplier may read a plain numeric field that only
 * its owner writes, and then returns a slightly stale value. It must not block, and must still work after {@link
 * #close}.
 *
 * <p>Confined to the thread that owns the measured component.
 */
public final class MetricGroup implements AutoCloseable {
    private static final long TICK_INTERVAL_MS = 1_000;

    private final Metrics registry;
    private final String group;
    private final Map<String, String> tags;
    private final boolean isDetailed;
    private final List<MetricName> names = new ArrayList<>();
    private final List<MetricGroup> children = new ArrayList<>();
    private final List<LongConsumer> onTick = new ArrayList<>();

    private long nextTickMs = Long.MIN_VALUE;

    MetricGroup(Metrics registry, String group, Map<String, String> tags, boolean isDetailed) {
        this.isDetailed = isDetailed;
        this.registry = registry;
        this.group = group;
        this.tags = tags;
    }

    /**
     * Returns a group with these tags and more, which ticks and closes with this one.
     *
     * @param moreTags alternating keys and values
     */
    public MetricGroup child(String childGroup, String... moreTags) {
        MetricGroup child = detached(childGroup, moreTags);
        children.add(child);
        return child;
    }

    /** Like {@link #child}, but the caller ticks and closes the result. Thread-safe. */
    public MetricGroup detached(String childGroup, String... moreTags) {
        // In the order of Kafka Streams, on which the patterns of JMX exporters rely.
        Map<String, String> all = new LinkedHashMap<>(tags);
        for (int index = 0; index < moreTags.length; index += 2) {
            all.put(moreTags[index], moreTags[index + 1]);
        }
        return new MetricGroup(registry, childGroup, Collections.unmodifiableMap(all), isDetailed);
    }

    /** Returns whether to add the metrics that would triple the number of those of a large topology. */
    public boolean isDetailed() {
        return isDetailed;
    }

    /** Adds a metric of any type, or replaces the one with that name. */
    public <T> void gauge(String name, String description, Supplier<T> value) {
        Gauge<T> gauge = (_, _) -> value.get();
        add(name, description, gauge);
    }

    /** Adds a metric of type {@code Double}. */
    public void value(String name, String description, DoubleSupplier value) {
        Measurable measurable = (_, _) -> value.getAsDouble();
        add(name, description, measurable);
    }

    /**
     * Adds a metric of type {@code Double} whose name Kafka's clients use too. It has their tag
     * {@code client-id}, which programs for Kafka Streams read from every metric of that name.
     */
    public void valueNamedAsInClients(String name, String description, String clientId, DoubleSupplier value) {
        child(group, "client-id", clientId).value(name, description, value);
    }

    /**
     * Adds {@code <what>-total} and {@code <what>-rate}.
     *
     * @param counted names the counted things, such as "records processed"
     */
    public void totalAndRate(String what, String counted, LongSupplier count) {
        total(what, counted, count);
        rate(what, counted, count);
    }

    /** Adds {@code <what>-total}. */
    public void total(String what, String counted, LongSupplier count) {
        add(what + "-total", "The total number of " + counted, new Total(count));
    }

    /** Adds {@code <what>-rate}, the recent growth of a count per second. */
    public void rate(String what, String counted, LongSupplier count) {
        add(
                what + "-rate",
                "The number of " + counted + " per second",
                RecentRatio.perSecond(count, registry.config()));
    }

    /** Adds the recent growth of {@code part} divided by that of {@code whole}. */
    public void ratio(String name, String description, LongSupplier part, LongSupplier whole) {
        add(name, description, RecentRatio.of(part, whole, registry.config()));
    }

    /**
     * Adds {@code <what>-avg} and {@code <what>-max}, which are NaN without a recent measurement.
     *
     * @param measured names the quantity and its unit
     */
    public void avgAndMax(String what, String measured, Samples samples) {
        add(what + "-avg", "The average " + measured, samples.feed(new Avg(), registry.config()));
        add(what + "-max", "The maximum " + measured, samples.feed(new Max(), registry.config()));
    }

    /** Like {@link #avgAndMax}, and adds {@code <what>-min}. */
    public void avgMinAndMax(String what, String measured, Samples samples) {
        avgAndMax(what, measured, samples);
        add(what + "-min", "The minimum " + measured, samples.feed(new Min(), registry.config()));
    }

    private void add(String name, String description, MetricValueProvider<?> value) {
        // Interned, because every task builds the same strings.
        var metric = new MetricName(name.intern(), group, description.intern(), tags);
        registry.removeMetric(metric);
        registry.addMetric(metric, value);
        names.add(metric);
        if (value instanceof RecentRatio ratio) {
            onTick.add(ratio::advance);
        }
    }

    /** Makes a sampler select events from now on. */
    public void sampleWith(Sampler sampler) {
        sampler.restart();
        everySecond(sampler::restart);
    }

    /** Runs an action about once a second on the owner's thread, between two records. */
    public void everySecond(Runnable action) {
        onTick.add(_ -> action.run());
    }

    /** Runs the periodic work of this group and its children if it is due. */
    public void tick() {
        long nowMs = Clock.system().monotonicMs();
        if (nowMs >= nextTickMs) {
            nextTickMs = nowMs + TICK_INTERVAL_MS;
            tick(nowMs);
        }
    }

    private void tick(long nowMs) {
        onTick.forEach(action -> action.accept(nowMs));
        children.forEach(child -> child.tick(nowMs));
    }

    /** Removes the metrics of this group and its children. */
    @Override
    public void close() {
        children.forEach(MetricGroup::close);
        names.forEach(registry::removeMetric);
        names.clear();
    }

    /** Extends Kafka's class because reporters recognize counters by it. */
    private static final class Total extends CumulativeSum {
        private final LongSupplier count;

        Total(LongSupplier count) {
            this.count = count;
        }

        @Override
        public double measure(MetricConfig config, long nowMs) {
            return (double) count.getAsLong();
        }
    }
}
