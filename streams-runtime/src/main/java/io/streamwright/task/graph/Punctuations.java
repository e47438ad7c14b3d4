package io.streamwright.task.graph;

import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The punctuations that a task's processors have scheduled.
 *
 * <p>A punctuation runs once however many intervals have passed, and stays aligned to its original schedule. When a
 * rollback recreates a processor, its nth call of {@code schedule} gets the due time that its nth schedule had at the
 * last commit. Schedules created in {@code init} also continue after a restart, because their due times are committed
 * with the offsets.
 *
 * <p>Confined to the task's thread.
 */
public final class Punctuations implements TransactionalState {
    /**
     * The maximum number of punctuations whose due times are saved in the committed offset metadata, which has a size
     * limit.
     */
    private static final int MAX_SAVED = 64;

    /**
     * The shortest interval at which a wall-clock punctuation's next due time is committed even if the transaction is
     * otherwise empty. A more frequent one is not worth that commit; after a restart it runs once immediately.
     */
    private static final long ALWAYS_SAVED_INTERVAL_MS = 60_000;

    private final List<Schedule> schedules = new ArrayList<>();

    private final Map<String, Integer> schedulesByNode = new HashMap<>();
    private Map<String, Long> sealedDueTimes = Map.of();
    private Map<String, Long> committedDueTimes = Map.of();
    private long nextStreamTime = Long.MAX_VALUE;

    /**
     * The punctuation due times read from the committed offset metadata. Non-null only while the processors' {@code
     * init} methods run.
     */
    private @Nullable SavedTimes restored;

    /**
     * Adds a schedule.
     *
     * @param firstMs the first due time; a stream time in the past is due immediately
     * @param startMs the time to which the schedule is aligned, if the processor gave one
     * @param intervalMs must be positive
     */
    Cancellable schedule(
            GraphNode node,
            PunctuationType type,
            long firstMs,
            OptionalLong startMs,
            long intervalMs,
            Punctuator punctuator) {
        int index = schedulesByNode.merge(node.name(), 1, Integer::sum);
        String key = node.name() + "#" + index + "#" + type + "#" + intervalMs;
        long savedMs = restored == null ? firstMs : restored.get(key, firstMs);
        // A new version of the application may have moved the start.
        boolean onGrid = startMs.isEmpty() || (savedMs >= startMs.getAsLong() && (savedMs - firstMs) % intervalMs == 0);
        Schedule schedule = new Schedule(
                node,
                type,
                intervalMs,
                punctuator,
                key,
                committedDueTimes.getOrDefault(key, onGrid ? savedMs : firstMs));
        schedule.durable = restored != null;
        schedules.add(schedule);
        refreshNextStreamTime();
        return () -> {
            schedules.remove(schedule);
            refreshNextStreamTime();
        };
    }

    /** Forgets the schedules of one processor, which is closing. */
    void cancelAll(GraphNode node) {
        schedules.removeIf(schedule -> schedule.node == node);
        schedulesByNode.remove(node.name());
        refreshNextStreamTime();
    }

    /** Returns whether a stream-time punctuation is due. Called for every record, so it costs only one comparison. */
    public boolean isStreamTimeDue(long streamTime) {
        return streamTime >= nextStreamTime;
    }

    public boolean hasStreamTimeSchedule() {
        return nextStreamTime != Long.MAX_VALUE;
    }

    /** Returns when the next wall-clock punctuation is due, in milliseconds since the epoch. */
    public long nextWallClockMs() {
        return earliest(PunctuationType.WALL_CLOCK_TIME);
    }

    /**
     * Runs the due punctuations of one type, for the given nodes.
     *
     * @param time the current stream time or wall-clock time
     */
    public void punctuate(PunctuationType type, long time, Predicate<GraphNode> nodes, Runner runner) {
        for (Schedule schedule : List.copyOf(schedules)) {
            if (schedule.type == type
                    && time >= schedule.dueMs
                    && nodes.test(schedule.node)
                    && schedules.contains(schedule)) {
                schedule.dueMs += ((time - schedule.dueMs) / schedule.intervalMs + 1) * schedule.intervalMs;
                runner.run(schedule.node, schedule.punctuator, time);
            }
        }
        refreshNextStreamTime();
    }

    /**
     * Takes a snapshot of the punctuations' due times when a commit starts, because the next transaction may advance
     * them before that commit completes.
     */
    @Override
    public void sealed() {
        sealedDueTimes = new HashMap<>();
        for (Schedule schedule : schedules) {
            sealedDueTimes.put(schedule.key, schedule.dueMs);
        }
    }

    /**
     * Notes a successful commit: from now on, a rollback returns the punctuations to the due times that {@link #sealed}
     * captured when that commit started.
     */
    @Override
    public void committed() {
        committedDueTimes = sealedDueTimes;
    }

    /** Does nothing: the schedules end when their processors close, and {@link #restore} recreates them. */
    @Override
    public void rewound() {}

    /** Initializes the processors, whose schedules continue from the committed due times. */
    public void restore(SavedTimes committed, Runnable initProcessors) {
        restored = committed;
        try {
            initProcessors.run();
        } finally {
            restored = null;
        }
    }

    /**
     * Adds the due times of the punctuations scheduled in {@code init} to {@code saved}, which is committed as offset
     * metadata.
     *
     * @param transactionIsEmpty whether the transaction processed and wrote nothing; frequent wall-clock punctuations
     *     then keep their previously saved time, so that they cause no commit
     */
    public void save(SavedTimes saved, boolean transactionIsEmpty) {
        for (Schedule schedule :
                schedules.stream().filter(any -> any.durable).limit(MAX_SAVED).toList()) {
            if (!transactionIsEmpty
                    || schedule.type == PunctuationType.STREAM_TIME
                    || schedule.intervalMs >= ALWAYS_SAVED_INTERVAL_MS) {
                schedule.savedDueMs = schedule.dueMs;
            }
            saved.put(schedule.key, schedule.savedDueMs);
        }
    }

    private long earliest(PunctuationType type) {
        long due = Long.MAX_VALUE;
        for (Schedule schedule : schedules) {
            if (schedule.type == type) {
                due = Math.min(due, schedule.dueMs);
            }
        }
        return due;
    }

    private void refreshNextStreamTime() {
        nextStreamTime = earliest(PunctuationType.STREAM_TIME);
    }

    /** Calls a punctuator with its processor as the current node. */
    public interface Runner {
        void run(GraphNode node, Punctuator punctuator, long time);
    }

    private static final class Schedule {
        final GraphNode node;
        final PunctuationType type;
        final long intervalMs;
        final Punctuator punctuator;
        final String key;
        long dueMs;
        long savedDueMs;
        boolean durable;

        Schedule(GraphNode node, PunctuationType type, long intervalMs, Punctuator punctuator, String key, long dueMs) {
            this.node = node;
            this.type = type;
            this.intervalMs = intervalMs;
            this.punctuator = punctuator;
            this.key = key;
            this.dueMs = dueMs;
            this.savedDueMs = dueMs;
        }
    }
}
