package io.streamwright.task.time;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogTopics;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.task.time.UpstreamSample.WriterState;
import io.streamwright.topology.Blueprint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically reads how far in event time upstream tasks have written the repartition topics, on behalf of all tasks
 * of an instance.
 *
 * <p>This progress travels in committed offset metadata, so it commits with the records, reaches every partition, and
 * adds nothing to the repartition topics that Kafka Streams could not read. The offsets are queried only while a task
 * asks for the progress.
 *
 * <p>Thread-safe: the progress is read under this object's lock and published through volatile fields.
 */
public final class UpstreamMonitor {
    static final long SAMPLE_INTERVAL_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(UpstreamMonitor.class);
    private static final long QUIET_SAMPLE_INTERVAL_MS = 500;

    /** While the application is idle, the interval grows to a quarter of the time since it fell idle, up to this. */
    private static final long MAX_IDLE_SAMPLE_INTERVAL_MS = 5_000;

    /**
     * The number of records that the tasks writing a repartition topic may together write beyond the event time of the
     * slowest one. A task that exceeds its share pauses. Applies only if downstream tasks buffer the records in memory.
     */
    private static final long MAX_RECORDS_AHEAD = 200_000;

    /**
     * The total consumer lag of a repartition topic above which the tasks that write it pause, if downstream tasks
     * buffer records in memory. A restarted downstream task has to buffer the whole backlog before its event time first
     * advances.
     */
    private static final long MAX_BACKLOG = 500_000;

    /**
     * The number of unread records above which the application counts as catching up. Its results are late anyway, so
     * the progress is read less often, which leaves more time for records.
     */
    private static final long CATCH_UP_RECORDS = 200_000;

    private final Blueprint topology;
    private final Supplier<List<TaskSpec>> tasks;
    private final String applicationId;
    private final TimeSettings settings;
    private final LogTopics topics;
    private final Clock clock;
    private final AddedPartitions addedPartitions;
    private final @Nullable Executor background;
    private final Map<WatermarkLayout.Writer, WriterTracker> trackers = new HashMap<>();
    private final AtomicBoolean sampling = new AtomicBoolean();

    private volatile WatermarkLayout layout;
    private volatile UpstreamSample latest = UpstreamSample.NONE;
    private volatile long sampledAtMs = Long.MIN_VALUE;
    private volatile long urgentIntervalMs = SAMPLE_INTERVAL_MS;
    private volatile @Nullable Throwable failure;
    private volatile boolean wanted;
    /** From when no watermark can advance without new input; {@link Long#MAX_VALUE} unless all input is committed. */
    private volatile long idleFromMs = Long.MAX_VALUE;

    private volatile long locallyActiveAtMs = Long.MIN_VALUE;
    /** For each partition without a committed offset, the start offset that was last read. */
    private Map<TopicPartition, Long> startOffsets = Map.of();

    private long changedAtMs;
    private long lastUnread;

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
        this.topology = topology;
        this.tasks = tasks;
        this.applicationId = applicationId;
        this.settings = settings;
        this.topics = topics;
        this.clock = clock;
        this.addedPartitions = new AddedPartitions(topics, requestRebalance);
        this.background = background;
        this.layout = new WatermarkLayout(topology, tasks.get(), applicationId, settings);
    }

    TimeSettings settings() {
        return settings;
    }

    WatermarkLayout layout() {
        List<TaskSpec> current = tasks.get();
        if (!layout.isFor(current)) {
            layout = new WatermarkLayout(topology, current, applicationId, settings);
        }
        return layout;
    }

    /**
     * Returns the last known progress of upstream tasks without waiting, and starts reading it again if that is due.
     *
     * @param isUrgent whether a later watermark would delay results or fill memory; otherwise the progress is read less
     *     often, which spares the brokers
     * @throws StreamsException if reading failed with an error that is not retriable
     */
    UpstreamSample latest(long nowMs, boolean isUrgent) {
        wanted = true;
        long idleMs = LongMath.saturatedSubtract(nowMs, Math.max(idleFromMs, locallyActiveAtMs));
        long idleIntervalMs = Math.min(MAX_IDLE_SAMPLE_INTERVAL_MS, idleMs / 4);
        long dueMs = sampledAtMs + Math.max(idleIntervalMs, isUrgent ? urgentIntervalMs : QUIET_SAMPLE_INTERVAL_MS);
        if (background != null && nowMs >= dueMs && sampling.compareAndSet(false, true)) {
            background.execute(this::sampleInBackground);
        }
        Throwable cause = failure;
        if (cause != null && !(cause instanceof RetriableException)) {
            throw new StreamsException(
                    "cannot read the offsets of group " + applicationId + " for watermarks: " + cause, cause);
        }
        return latest;
    }

    /** Notes that a local task has work, so that the application is not idle whatever the last sample showed. */
    void noteActivity(long nowMs) {
        locallyActiveAtMs = nowMs;
    }

    private void sampleInBackground() {
        try {
            refresh();
            failure = null;
        } catch (Throwable e) {
            if (failure == null && e instanceof RetriableException) {
                LOG.warn(
                        "watermarks stand still until the offsets of group {} can be read: {}",
                        applicationId,
                        e.toString());
            }
            failure = e;
            idleFromMs = Long.MAX_VALUE;
            urgentIntervalMs = QUIET_SAMPLE_INTERVAL_MS;
            sampledAtMs = nowMs();
        } finally {
            sampling.set(false);
        }
    }

    /**
     * Reads the committed event-time progress of upstream tasks on the calling thread.
     *
     * @return a sequence number that increases when the progress or the end offsets change; 0, without reading, if no
     *     task has ever asked for the progress
     */
    public synchronized long refresh() {
        if (!wanted) {
            return 0;
        }
        WatermarkLayout current = layout();
        OffsetReading reading = read(current);
        long timeMs = reading.timeMs();
        if (addedPartitions.check(current, timeMs)) {
            idleFromMs = Long.MAX_VALUE;
            sampledAtMs = nowMs();
            return latest.version() + 1; // no task has seen it, so the application does not count as caught up
        }
        Map<String, List<WriterState>> writers = new HashMap<>();
        Set<TaskId> throttled = new HashSet<>();
        for (String topic : current.trackedTopics()) {
            List<WriterState> states = new ArrayList<>();
            List<WriterState> sources = new ArrayList<>();
            for (WatermarkLayout.Writer writer : current.writers(topic)) {
                WriterTracker tracker = tracker(writer);
                WriterState state = tracker.update(reading, writers);
                states.add(state);
                sources.addAll(tracker.updateMergedSources(reading, state));
            }
            writers.put(topic, ImmutableList.copyOf(Iterables.concat(states, sources)));
            // Without the sources: a task that paused for one of its own inputs could never read that input.
            throttled.addAll(tooFarAhead(current, topic, states, backlog(topic::equals, reading)));
        }
        Map<String, TopicWriters> summaries = Map.copyOf(Maps.transformValues(
                writers,
                states -> TopicWriters.of(states, timeMs, reading.wallClockMs(), settings.commitIntervalMs())));
        long unread = backlog(any -> true, reading);
        boolean changed = unread != lastUnread
                || !reading.endOffsets().equals(latest.endOffsets())
                || !limits(summaries).equals(limits(latest.writers()));
        lastUnread = unread;
        changedAtMs = changed ? timeMs : changedAtMs;
        boolean quiet = timeMs - changedAtMs - QUIET_SAMPLE_INTERVAL_MS > settings.idleMs();
        boolean catchingUp = unread > CATCH_UP_RECORDS && !mayThrottle(current);
        urgentIntervalMs = quiet || catchingUp ? QUIET_SAMPLE_INTERVAL_MS : SAMPLE_INTERVAL_MS;
        idleFromMs =
                quiet && unread == 0 && !settings.advancesWhenIdle() ? changedAtMs + settings.idleMs() : Long.MAX_VALUE;
        sampledAtMs = nowMs();
        latest = new UpstreamSample(
                timeMs,
                reading.wallClockMs(),
                latest.version() + (changed ? 1 : 0),
                reading.endOffsets(),
                summaries,
                reading.readers(),
                throttled);
        return latest.version();
    }

    private OffsetReading read(WatermarkLayout current) {
        long timeMs = Math.max(nowMs(), latest.timeMs() + 1);
        long wallClockMs = clock.nowMs();
        Map<TopicPartition, OffsetAndMetadata> positions = positions(current.partitions());
        Map<String, List<OffsetAndMetadata>> byTopic = current.partitions().stream()
                .filter(partition -> current.trackedTopics().contains(partition.topic()))
                .collect(groupingBy(TopicPartition::topic, mapping(positions::get, toList())));
        Map<String, ReaderState> readers =
                Map.copyOf(Maps.transformValues(byTopic, ofTopic -> ReaderState.of(ofTopic, wallClockMs)));
        return new OffsetReading(timeMs, wallClockMs, positions, topics.endOffsets(current.partitions()), readers);
    }

    private Map<TopicPartition, OffsetAndMetadata> positions(Set<TopicPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> positions =
                new HashMap<>(topics.lastCommittedOffsets(applicationId, partitions));
        updateStartOffsets(Set.copyOf(Sets.difference(partitions, positions.keySet())));
        startOffsets.forEach((partition, offset) -> positions.put(partition, new OffsetAndMetadata(offset)));
        return positions;
    }

    /**
     * Reads no start offset again whose partition was empty in the last sample. If it has risen since, the partition
     * seems to have unread records for one more sample, which only holds time back.
     */
    private void updateStartOffsets(Set<TopicPartition> neverCommitted) {
        Map<TopicPartition, Long> known = new HashMap<>(Maps.filterEntries(
                startOffsets,
                start -> neverCommitted.contains(start.getKey())
                        && start.getValue() == latest.endOffset(start.getKey())));
        Set<TopicPartition> unknown = Set.copyOf(Sets.difference(neverCommitted, known.keySet()));
        if (!unknown.isEmpty()) {
            known.putAll(topics.startOffsets(unknown));
        }
        startOffsets = known;
    }

    private WriterTracker tracker(WatermarkLayout.Writer writer) {
        return trackers.computeIfAbsent(writer, any -> new WriterTracker(writer, settings.idleMs()));
    }

    private List<TaskId> tooFarAhead(WatermarkLayout current, String topic, List<WriterState> states, long backlog) {
        long slowestMs = states.stream()
                .filter(state -> state.idleAtMs() == UpstreamSample.NEVER
                        || state.caughtUpAtMs() < latest.timeMs() - QUIET_SAMPLE_INTERVAL_MS)
                .mapToLong(WriterState::limitMs)
                .min()
                .orElse(Long.MAX_VALUE);
        return current.writers(topic).stream()
                .filter(writer ->
                        tracker(writer).recordsAheadOf(slowestMs, clock.nowMs()) > MAX_RECORDS_AHEAD / states.size()
                                || backlog > MAX_BACKLOG)
                .filter(current::mayThrottle)
                .map(WatermarkLayout.Writer::task)
                .toList();
    }

    private static boolean mayThrottle(WatermarkLayout current) {
        return current.trackedTopics().stream()
                .flatMap(topic -> current.writers(topic).stream())
                .anyMatch(current::mayThrottle);
    }

    private static long backlog(Predicate<String> topics, OffsetReading reading) {
        return reading.endOffsets().keySet().stream()
                .filter(partition -> topics.test(partition.topic()))
                .mapToLong(reading::lag)
                .sum();
    }

    private static Map<String, List<Long>> limits(Map<String, TopicWriters> writers) {
        return Maps.transformValues(writers, TopicWriters::limitsMs);
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }
}
