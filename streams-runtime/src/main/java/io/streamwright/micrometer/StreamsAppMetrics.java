package io.streamwright.micrometer;

import com.google.common.util.concurrent.Uninterruptibles;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.streamwright.loop.LoopThread;
import io.streamwright.runtime.StreamsApp;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the numeric metrics of an application to a registry; the counterpart of Micrometer's {@code
 * KafkaStreamsMetrics}, with the same meter names.
 *
 * <pre>{@code
 * new StreamsAppMetrics(app).bindTo(registry);
 * }</pre>
 *
 * <p>Meters read their values directly. A daemon thread adds and removes meters as tasks come and go, and removes all of
 * them when the application or this binder is closed. Thread-safe.
 */
public final class StreamsAppMetrics implements MeterBinder, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StreamsAppMetrics.class);
    private static final Duration DEFAULT_REFRESH_INTERVAL = Duration.ofSeconds(5);

    private final StreamsApp app;
    private final Tags tags;
    private final Duration refreshInterval;
    private final List<BoundMeters> bindings = new CopyOnWriteArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Creates a binder that looks for new and removed metrics every five seconds. The application need not run yet. */
    public StreamsAppMetrics(StreamsApp app) {
        this(app, Tags.empty());
    }

    /** Creates a binder that adds tags to every meter, for example to tell apart the applications in one registry. */
    public StreamsAppMetrics(StreamsApp app, Iterable<Tag> tags) {
        this(app, tags, DEFAULT_REFRESH_INTERVAL);
    }

    /**
     * Creates a binder that adds tags to every meter, and looks for new and removed metrics at the given interval.
     *
     * @throws IllegalArgumentException if the interval is not positive
     */
    public StreamsAppMetrics(StreamsApp app, Iterable<Tag> tags, Duration refreshInterval) {
        if (refreshInterval.isNegative() || refreshInterval.isZero()) {
            throw new IllegalArgumentException("refreshInterval must be positive: " + refreshInterval);
        }
        this.app = app;
        this.tags = Tags.of(tags);
        this.refreshInterval = refreshInterval;
    }

    /**
     * Registers the current metrics, and keeps the registry up to date from now on.
     *
     * @throws IllegalStateException if this binder is closed
     */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (closed.getCount() == 0) {
            throw new IllegalStateException("this binder is closed: create a new one");
        }
        var meters = new BoundMeters(registry, tags);
        bindings.add(meters);
        meters.follow(app.metrics());
        LoopThread.start("streamwright-micrometer", () -> follow(meters));
    }

    private void follow(BoundMeters meters) {
        while (!Uninterruptibles.awaitUninterruptibly(closed, refreshInterval)
                && !app.state().hasCompletedShutdown()) {
            try {
                meters.follow(app.metrics());
            } catch (RuntimeException e) {
                LOG.warn("cannot update the meters, and tries again in {}", refreshInterval, e);
            }
        }
        meters.close();
    }

    /** Removes the meters from their registries. The application keeps running. */
    @Override
    public synchronized void close() {
        closed.countDown();
        bindings.forEach(BoundMeters::close);
    }
}
