package io.streamwright.task.time;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Futures;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SubTopology;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reads how far in event time the inputs of an instance's tasks are written.
 *
 * <p>This progress travels in committed offset metadata, so it commits with the records, reaches every partition, and
 * adds nothing to the repartition topics that Kafka Streams could not read. The offsets are queried only while a task
 * asks for the progress. A failure of the log delays time, and does nothing else.
 *
 * <p>Thread-safe: the progress is read under this object's lock and published through volatile fields.
 */
public final class UpstreamMonitor {
    static final long INTERVAL_MS = 100;
    static final long SLOW_INTERVAL_MS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamMonitor.class);

    private static final long IDLE_INTERVAL_MS = 5_000;

    /** With more partitions than this, the shortest interval grows in proportion, since each reading covers them all. */
    private static final int PARTITIONS_PER_INTERVAL = 128;

    /** Without a change for this long, which covers the default idle time, the interval grows by a quarter of the rest. */
    private static final long GROWS_AFTER_MS = 1_500;

    /** How many readings are kept for one idle time. Silence is noticed up to one such step late. */
    private static final int READINGS_PER_IDLE_TIME = 20;

    /**
     * The number of unread records above which the application counts as catching up. Its results are late anyway, so
     * the progress is read less often, which leaves more time for records.
     */
    private static final long CATCH_UP_RECORDS = 200_000;

    /** Brokers return no records while a quota is exceeded, but answer these queries, which would thus starve the tasks. */
    private static final int THROTTLED_FACTOR = 10;

    final Clock clock;

    private final Supplier<List<TaskSpec>> tasks;
    private final Map<Integer, TimedNodes> timedNodes;
    private final String applicationId;
    private final EngineLog log;
    private final OffsetReader reader;
    private final @Nullable Executor background;
    private final AtomicReference<Future<Long>> lastRefresh = new AtomicReference<>(Futures.immediateFuture(0L));

    /** The inputs of the local tasks that need readings. */
    private final Set<TopicPartition> watched = ConcurrentHashMap.newKeySet();

    /** The readings of the last idle time and the one before, by {@link Reading#waitedMs}. */
    private final NavigableMap<Long, Reading> history = new TreeMap<>();

    private BooleanSupplier ignoresSilence = () -> false;

    private volatile WatermarkLayout layout;
    private volatile BiPredicate<TaskSpec, OffsetValues> owesRows = (_, _) -> false;
    private volatile Progress latest = Progress.NONE;
    private volatile long readAtMs = Long.MIN_VALUE;
    private volatile long changedAtMs;
    private volatile boolean isThrottled;
    private volatile long shortestIntervalMs = INTERVAL_MS;
    private volatile long longestIntervalMs = SLOW_INTERVAL_MS;

    /**
     * Creates a monitor of the event-time progress that the application's tasks commit.
     *
     * @param tasks returns all tasks of the application, as the same list until they change
     * @param requestRebalance called when an input topic has partitions that no task reads yet
     * @param background runs the offset queries; null if the caller runs them itself by calling {@link #refresh}
     */
    public UpstreamMonitor(
            Blueprint topology,
            Supplier<List<TaskSpec>> tasks,
            String applicationId,
            TimeSettings settings,
            EngineLog log,
            Clock clock,
            Runnable requestRebalance,
            @Nullable Executor background) {
        this.tasks = tasks;
        this.applicationId = applicationId;
        this.clock = clock;
        this.log = log;
        this.reader = new OffsetReader(log.topics(), applicationId, clock, requestRebalance);
        this.background = background;
        this.timedNodes = topology.subTopologies().stream()
                .collect(Collectors.toMap(SubTopology::id, part -> TimedNodes.of(part, topology, applicationId)));
        this.layout = new WatermarkLayout(timedNodes, tasks.get(), settings, owesRows);
    }

    /** Makes time wait for the tasks that have yet to send old rows, as judged by what they have committed. Call it before any task opens. */
    public void awaitRows(BiPredicate<TaskSpec, OffsetValues> areOwed) {
        owesRows = areOwed;
        layout = new WatermarkLayout(timedNodes, tasks.get(), layout.settings, areOwed);
    }

    /**
     * Lets no partition count as idle meanwhile, so that no window closes by the wall clock. That includes earlier silence, of which each
     * instance has seen a different amount: a task's time would advance when it moves.
     */
    public synchronized void ignoreSilenceWhile(BooleanSupplier condition) {
        ignoresSilence = condition;
    }

    /** Returns how many input partitions all tasks of the application have. */
    public int inputPartitions() {
        return layout().inputPartitions;
    }

    WatermarkLayout layout() {
        if (!layout.isFor(tasks.get())) {
            layout = new WatermarkLayout(timedNodes, tasks.get(), layout.settings, owesRows);
        }
        return layout;
    }

    /** Includes a task's inputs in the readings. */
    void watch(Set<TopicPartition> inputs) {
        watched.addAll(inputs);
    }

    void unwatch(Set<TopicPartition> inputs) {
        watched.removeAll(inputs);
    }

    /**
     * Returns the last known progress without waiting, and starts reading it again if that is due.
     *
     * @param isUrgent whether a later watermark would delay results; otherwise the progress is read less
     *     often, which spares the brokers
     */
    Progress latest(long nowMs, boolean isUrgent) {
        long shortestMs = isUrgent ? shortestIntervalMs : SLOW_INTERVAL_MS;
        long grownMs = (nowMs - changedAtMs - GROWS_AFTER_MS) / 4;
        long intervalMs = Math.clamp(grownMs, shortestMs, longestIntervalMs);
        long dueMs = readAtMs + Math.max(intervalMs, isThrottled ? THROTTLED_FACTOR * shortestMs : 0);
        Future<Long> last = lastRefresh.get();
        if (background != null && nowMs >= dueMs && last.isDone()) {
            var next = new FutureTask<>(this::refresh);
            if (lastRefresh.compareAndSet(last, next)) {
                background.execute(next);
                Futures.getUnchecked(last); // a failure that is not the log's fails the task
            }
        }
        return latest;
    }

    /** Returns whether the last reading has failed for any partition, or the next one is long overdue. */
    boolean hasOutage(long nowMs) {
        Progress last = latest;
        return last.failure().isPresent()
                || !last.reading().failures().isEmpty()
                || (!lastRefresh.get().isDone() && readAtMs < nowMs - 2 * IDLE_INTERVAL_MS);
    }

    /** Returns the number of a reading that has not begun yet. The next one may be in flight. */
    long firstUnstartedReading() {
        return latest.reading().number() + 2;
    }

    /** Returns whether all input is committed and silent, so that only a new record can advance time. */
    boolean isIdle() {
        return longestIntervalMs == IDLE_INTERVAL_MS;
    }

    /** Notes that a local task has work, so that the application is not idle whatever the last reading showed. */
    void noteActivity() {
        longestIntervalMs = SLOW_INTERVAL_MS;
    }

    /**
     * Reads the progress on the calling thread.
     *
     * @return the version that a task must have seen to be up to date; 0, without reading, if no task needs readings
     */
    public synchronized long refresh() {
        if (watched.isEmpty()) {
            return 0;
        }
        try {
            WatermarkLayout current = layout();
            boolean isHeld = ignoresSilence.getAsBoolean();
            Reading now = reader.read(current, Set.copyOf(Sets.union(current.partitions, watched)), isHeld);
            Reading earlier = remember(now);
            Progress progress = latest.next(current, now, isHeld ? Reading.NONE : earlier);
            pace(progress, earlier);
            latest = progress;
            return progress.version() + (now.grownTopics().isEmpty() ? 0 : 1);
        } catch (KafkaException e) {
            if (latest.failure().isEmpty() && !(e instanceof InterruptException)) {
                LOG.warn("event time waits until the offsets of group {} can be read: {}", applicationId, e.toString());
            }
            latest = latest.failed("group " + applicationId + ": " + e);
            shortestIntervalMs = SLOW_INTERVAL_MS;
            longestIntervalMs = SLOW_INTERVAL_MS;
            return latest.version() + 1;
        } finally {
            isThrottled = log.isThrottled();
            readAtMs = clock.monotonicMs();
        }
    }

    /** Adds a reading to the history, and returns the latest one that is at least the idle time older. */
    private Reading remember(Reading now) {
        if (history.isEmpty()
                || history.containsKey(now.waitedMs())
                || now.waitedMs() - history.lastKey() >= layout.settings.idleMs() / READINGS_PER_IDLE_TIME) {
            history.put(now.waitedMs(), now);
        }
        Map.Entry<Long, Reading> earlier = history.floorEntry(now.waitedMs() - layout.settings.idleMs());
        if (earlier == null) {
            return Reading.NONE;
        }
        history.headMap(earlier.getKey()).clear();
        return earlier.getValue();
    }

    private void pace(Progress progress, Reading earlier) {
        Reading now = progress.reading();
        if (progress.version() != latest.version()
                || now.outages() != latest.reading().outages()) {
            changedAtMs = now.monotonicMs();
        }
        Set<TopicPartition> partitions = now.endOffsets().keySet();
        long lag = now.lag(partitions);
        long scaledMs = Math.max(INTERVAL_MS, INTERVAL_MS * partitions.size() / PARTITIONS_PER_INTERVAL);
        shortestIntervalMs = lag > CATCH_UP_RECORDS ? SLOW_INTERVAL_MS : Math.min(SLOW_INTERVAL_MS, scaledMs);
        boolean idle = lag == 0
                && now.failures().isEmpty()
                && partitions.stream().allMatch(partition -> now.isSilent(partition, earlier));
        longestIntervalMs = idle && !layout.settings.advancesWhenIdle() ? IDLE_INTERVAL_MS : SLOW_INTERVAL_MS;
    }
}
