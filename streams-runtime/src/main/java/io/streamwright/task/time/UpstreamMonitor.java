package io.streamwright.task.time;

import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import io.streamwright.topology.Blueprint;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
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

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamMonitor.class);
    private static final long QUIET_INTERVAL_MS = 500;

    /** With more partitions than this, the shortest interval grows in proportion, since each reading covers them all. */
    private static final int PARTITIONS_PER_INTERVAL = 128;

    /** The time without a change after which the application is quiet. It covers the default idle time. */
    private static final long QUIET_AFTER_MS = 1_500;

    /** While the application is idle, the interval grows to a quarter of the time since it fell idle, up to this. */
    private static final long MAX_IDLE_INTERVAL_MS = 5_000;

    /** How many readings are kept for one idle time. Silence is noticed up to one such step late. */
    private static final int READINGS_PER_IDLE_TIME = 20;

    /**
     * The number of unread records above which the application counts as catching up. Its results are late anyway, so
     * the progress is read less often, which leaves more time for records.
     */
    private static final long CATCH_UP_RECORDS = 200_000;

    private final Supplier<List<TaskSpec>> tasks;
    private final Function<List<TaskSpec>, WatermarkLayout> layOut;
    private final String applicationId;
    private final TimeSettings settings;
    private final Clock clock;
    private final OffsetReader reader;
    private final @Nullable Executor background;
    private final AtomicBoolean isReading = new AtomicBoolean();

    /** The inputs of the local tasks that have asked for progress. */
    private final Set<TopicPartition> watched = ConcurrentHashMap.newKeySet();

    /** The readings of the last idle time and the one before, by {@link Reading#observedMs}. */
    private final NavigableMap<Long, Reading> history = new TreeMap<>();

    private volatile WatermarkLayout layout;
    private volatile Progress latest = Progress.NONE;
    private volatile long readAtMs = Long.MIN_VALUE;
    private volatile long urgentIntervalMs = INTERVAL_MS;
    private volatile @Nullable Throwable defect;
    /** From when no time can advance without new input; {@link Long#MAX_VALUE} unless all inputs are idle. */
    private volatile long idleFromMs = Long.MAX_VALUE;

    private volatile long locallyActiveAtMs = Long.MIN_VALUE;
    private long changedAtMs;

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
            LogTopics topics,
            Clock clock,
            Runnable requestRebalance,
            @Nullable Executor background) {
        this.layOut = all -> new WatermarkLayout(topology, all, applicationId, settings);
        this.tasks = tasks;
        this.applicationId = applicationId;
        this.settings = settings;
        this.clock = clock;
        this.reader = new OffsetReader(topics, applicationId, clock, requestRebalance);
        this.background = background;
        this.layout = layOut.apply(tasks.get());
    }

    WatermarkLayout layout() {
        List<TaskSpec> current = tasks.get();
        if (!layout.isFor(current)) {
            layout = layOut.apply(current);
        }
        return layout;
    }

    /** Includes a task's input in all later readings. */
    void watch(TopicPartition input) {
        watched.add(input);
    }

    /**
     * Returns the last known progress without waiting, and starts reading it again if that is due.
     *
     * @param isUrgent whether a later watermark would delay results or fill memory; otherwise the progress is read less
     *     often, which spares the brokers
     * @throws StreamsException if reading failed for a reason other than the log
     */
    Progress latest(long nowMs, boolean isUrgent) {
        long idleMs = LongMath.saturatedSubtract(nowMs, Math.max(idleFromMs, locallyActiveAtMs));
        long idleIntervalMs = Math.min(MAX_IDLE_INTERVAL_MS, idleMs / 4);
        long dueMs = readAtMs + Math.max(idleIntervalMs, isUrgent ? urgentIntervalMs : QUIET_INTERVAL_MS);
        if (background != null && nowMs >= dueMs && isReading.compareAndSet(false, true)) {
            background.execute(this::readInBackground);
        }
        Throwable cause = defect;
        if (cause != null) {
            throw new StreamsException("cannot derive watermarks from the offsets of group " + applicationId, cause);
        }
        return latest;
    }

    /** Notes that a local task has work, so that the application is not idle whatever the last reading showed. */
    void noteActivity(long nowMs) {
        locallyActiveAtMs = nowMs;
    }

    private void readInBackground() {
        try {
            refresh();
            defect = null;
        } catch (Throwable e) {
            defect = e;
        } finally {
            isReading.set(false);
        }
    }

    /**
     * Reads the progress on the calling thread.
     *
     * @return the version that a task must have seen to be up to date; 0, without reading, if no task has ever asked
     */
    public synchronized long refresh() {
        if (watched.isEmpty()) {
            return 0;
        }
        try {
            WatermarkLayout current = layout();
            Reading now = reader.read(current, Set.copyOf(Sets.union(current.partitions(), watched)));
            Reading earlier = remember(now);
            Progress progress = latest.next(current, now, earlier);
            pace(progress, earlier);
            latest = progress;
            return progress.version() + (now.grownTopics().isEmpty() ? 0 : 1);
        } catch (KafkaException e) {
            if (latest.failure().isEmpty() && !(e instanceof InterruptException)) {
                LOG.warn("event time waits until the offsets of group {} can be read: {}", applicationId, e.toString());
            }
            latest = latest.failed("group " + applicationId + ": " + e);
            idleFromMs = Long.MAX_VALUE;
            urgentIntervalMs = QUIET_INTERVAL_MS;
            return latest.version() + 1;
        } finally {
            readAtMs = clock.monotonicMs();
        }
    }

    /** Adds a reading to the history, and returns the latest one that is at least the idle time older. */
    private Reading remember(Reading now) {
        if (history.isEmpty()
                || history.containsKey(now.observedMs())
                || now.observedMs() - history.lastKey() >= settings.idleMs() / READINGS_PER_IDLE_TIME) {
            history.put(now.observedMs(), now);
        }
        Map.Entry<Long, Reading> earlier = history.floorEntry(now.observedMs() - settings.idleMs());
        if (earlier == null) {
            return Reading.NONE;
        }
        history.headMap(earlier.getKey()).clear();
        return earlier.getValue();
    }

    private void pace(Progress progress, Reading earlier) {
        Reading now = progress.reading();
        changedAtMs = progress.version() == latest.version() ? changedAtMs : now.observedMs();
        boolean quiet = now.observedMs() - changedAtMs > QUIET_AFTER_MS;
        long lag = now.lag(now.endOffsets().keySet());
        long shortestMs = Longs.constrainToRange(
                INTERVAL_MS * now.positions().size() / PARTITIONS_PER_INTERVAL, INTERVAL_MS, QUIET_INTERVAL_MS);
        urgentIntervalMs = quiet || lag > CATCH_UP_RECORDS ? QUIET_INTERVAL_MS : shortestMs;
        boolean idle = quiet
                && lag == 0
                && now.positions().keySet().stream().allMatch(partition -> now.isSilent(partition, earlier));
        idleFromMs = idle && !settings.advancesWhenIdle() ? Math.min(idleFromMs, now.monotonicMs()) : Long.MAX_VALUE;
    }
}
