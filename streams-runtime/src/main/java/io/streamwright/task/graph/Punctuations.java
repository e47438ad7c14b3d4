package io.streamwright.task.graph;

import com.google.common.collect.Iterables;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The punctuations that a task's processors have scheduled.
 *
 * <p>A punctuation runs once however many intervals have passed, and stays aligned to its original schedule. Scheduling,
 * cancelling and running it take logarithmic time, and a commit visits only those that have changed.
 *
 * <p>A schedule ends with its processor, so also at a rewind. It has no name by which the next processor's schedule
 * could be recognized as the same. Only a {@link Series}, which every {@code init} repeats, continues from its committed
 * due time; all other schedules count from their own call.
 *
 * <p>Confined to the task's thread.
 */
public final class Punctuations implements TransactionalState {
    /** The maximum number of series whose due times are saved in the committed offset metadata, which has a size limit. */
    private static final int MAX_SAVED = 64;

    /**
     * The shortest interval at which a wall-clock punctuation's next due time is committed even if the transaction is
     * otherwise empty. A more frequent one is not worth that commit; after a restart it runs once immediately.
     */
    private static final long ALWAYS_SAVED_INTERVAL_MS = 60_000;

    /** The due time of a series that cannot be continued. */
    private static final long UNKNOWN = OffsetValues.NONE;

    private final Timetable streamTime = new Timetable();
    private final Timetable wallClock = new Timetable();
    private final Map<Cadence, Series> series = new LinkedHashMap<>();

    /** The due times by the name of their series: the changes of the open and the sealed transaction, and all committed. */
    private Map<String, Long> openDueTimes = new HashMap<>();

    private Map<String, Long> sealedDueTimes = Map.of();
    private Map<String, Long> committedDueTimes = new HashMap<>();

    /** The schedules that the processors' {@code init} methods have made so far. Null at other times. */
    private @Nullable List<Schedule> initial;

    /** The running schedules that the next {@code init} cannot make again. */
    private final Set<Schedule> irreplaceable = new HashSet<>();

    private final Set<GraphNode> rebuilding = new HashSet<>();

    /** The closed processors that had committed schedules from outside {@code init}, with the number of their other schedules. */
    private final Map<GraphNode, Long> awaitingRebuild = new HashMap<>();

    /** How many schedules were made so far, and by the end of the last init, sealed transaction and commit. */
    private long scheduled;

    private long scheduledAtInit;
    private long scheduledAtSeal;
    private long scheduledAtCommit;

    private long steps;

    /** Whether the processors are closing, so that a cancellation ends no series. */
    private boolean keepsDueTimes;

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
        OptionalLong phaseMs = startMs.isEmpty() ? startMs : OptionalLong.of(startMs.getAsLong() % intervalMs);
        Cadence cadence = new Cadence(node, type, intervalMs, phaseMs);
        Schedule schedule = new Schedule(cadence, startMs.orElse(0), punctuator, scheduled++, firstMs);
        timetable(type).add(schedule);
        if (initial != null) {
            initial.add(schedule);
        } else if (!rebuilding.contains(node)) {
            irreplaceable.add(schedule);
        }
        Series similar = series.get(cadence);
        if (similar != null && similar.punctuators.contains(punctuator.getClass())) {
            end(similar);
        }
        return () -> {
            irreplaceable.remove(schedule);
            if (timetable(type).remove(schedule) && schedule.series != null) {
                end(schedule.series);
            }
        };
    }

    private void end(Series ended) {
        if (!keepsDueTimes && series.remove(ended.cadence, ended)) {
            openDueTimes.put(ended.name, UNKNOWN);
        }
    }

    private Timetable timetable(PunctuationType type) {
        return switch (type) {
            case STREAM_TIME -> streamTime;
            case WALL_CLOCK_TIME -> wallClock;
        };
    }

    /** Lets the open transaction commit the due times of the schedules that closing processors cancel. */
    void keepDueTimes() {
        keepsDueTimes = true;
    }

    /** Forgets the schedules of one processor, which is closing. */
    void cancelAll(GraphNode node) {
        long fromInit = runningAmongFirst(scheduledAtInit, node);
        // Uncommitted schedules are made again when their records are repeated.
        if (runningAmongFirst(scheduledAtCommit, node) > fromInit) {
            awaitingRebuild.put(node, fromInit);
        }
        streamTime.removeAll(node);
        wallClock.removeAll(node);
        irreplaceable.removeIf(schedule -> schedule.cadence.node.equals(node));
    }

    private long runningAmongFirst(long count, GraphNode node) {
        return Stream.concat(streamTime.of(node), wallClock.of(node))
                .filter(schedule -> schedule.sequence < count)
                .count();
    }

    /**
     * Returns whether the {@code init} that has just run rebuilt none of the schedules that were expected of it. Schedules
     * have no names, and one may replace many, so any additional one counts as a rebuild.
     */
    boolean hasMissedRebuild(GraphNode node) {
        Long others = awaitingRebuild.remove(node);
        return others != null && runningAmongFirst(scheduled, node) <= others;
    }

    /** Notes that a processor's {@code init} scans a store, from which it can rebuild the schedules that it makes later. */
    void expectRebuildBy(GraphNode node) {
        rebuilding.add(node);
    }

    boolean wouldSurviveRewind() {
        return irreplaceable.isEmpty();
    }

    /** Returns whether a stream-time punctuation is due. Called for every record, so it costs only one comparison. */
    public boolean isStreamTimeDue(long streamTimeMs) {
        return streamTimeMs >= streamTime.nextMs;
    }

    public boolean hasStreamTimeSchedule() {
        return streamTime.nextMs != Long.MAX_VALUE;
    }

    /** Returns when the next wall-clock punctuation is due, in milliseconds since the epoch. */
    public long nextWallClockMs() {
        return wallClock.nextMs;
    }

    /**
     * Runs the due punctuations of one type for the given nodes, in the order in which they were scheduled.
     *
     * @param time the current stream time or wall-clock time
     */
    public void punctuate(PunctuationType type, long time, Predicate<GraphNode> nodes, Runner runner) {
        Timetable timetable = timetable(type);
        for (Schedule schedule : timetable.due(time, nodes)) {
            long intervalMs = schedule.cadence.intervalMs;
            long nextMs = schedule.dueMs + ((time - schedule.dueMs) / intervalMs + 1) * intervalMs;
            if (timetable.move(schedule, nextMs)) { // unless an earlier punctuator has cancelled it
                Series own = schedule.series;
                if (own != null && series.get(own.cadence) == own) {
                    own.dueMs = nextMs;
                    openDueTimes.put(own.name, nextMs);
                }
                runner.run(schedule.cadence.node, schedule.punctuator, time);
            }
        }
    }

    @Override
    public void sealed() {
        scheduledAtSeal = scheduled;
        sealedDueTimes = openDueTimes;
        openDueTimes = new HashMap<>();
    }

    @Override
    public void committed() {
        scheduledAtCommit = scheduledAtSeal;
        steps += sealedDueTimes.size();
        committedDueTimes.putAll(sealedDueTimes);
        sealedDueTimes = Map.of();
    }

    /** The schedules themselves end when their processors close, and {@link #restore} recreates them. */
    @Override
    public void rewound() {
        keepsDueTimes = false;
        series.clear();
        openDueTimes.clear();
        sealedDueTimes = Map.of();
    }

    /** Initializes the processors, whose series continue from the committed due times. */
    public void restore(OffsetValues saved, Runnable initProcessors) {
        List<Schedule> made = new ArrayList<>();
        initial = made;
        try {
            initProcessors.run();
        } finally {
            initial = null;
            scheduledAtInit = scheduled;
        }
        Map<Cadence, List<Schedule>> byCadence = new LinkedHashMap<>();
        for (Schedule schedule : made) {
            byCadence.computeIfAbsent(schedule.cadence, _ -> new ArrayList<>()).add(schedule);
        }
        Map<Cadence, Long> savedByPosition = savedByPosition(made, saved);
        Map<String, Long> dueTimes = new HashMap<>();
        byCadence.forEach((cadence, members) -> {
            String name = cadence.seriesName(members.size());
            // The metadata is ahead after a commit whose outcome was unknown, and behind after an empty transaction.
            long dueMs = Math.max(
                    committedDueTimes.getOrDefault(name, UNKNOWN),
                    saved.get(name, savedByPosition.getOrDefault(cadence, UNKNOWN)));
            dueTimes.put(name, begin(new Series(cadence, name, dueMs == UNKNOWN ? firstMs(members) : dueMs), members));
        });
        committedDueTimes = dueTimes;
    }

    /** Reads the due times that are saved under the position of each call in its {@code init}. */
    private static Map<Cadence, Long> savedByPosition(List<Schedule> made, OffsetValues saved) {
        Map<GraphNode, Integer> calls = new HashMap<>();
        Map<Cadence, Long> dueTimes = new HashMap<>();
        for (Schedule schedule : Iterables.limit(made, MAX_SAVED)) {
            Cadence cadence = schedule.cadence;
            long dueMs = saved.get(cadence.node.name() + "#" + calls.merge(cadence.node, 1, Integer::sum) + "#"
                    + cadence.type + "#" + cadence.intervalMs);
            if (dueMs != UNKNOWN && cadence.includes(dueMs)) {
                dueTimes.merge(cadence, dueMs, Math::min);
            }
        }
        return dueTimes;
    }

    /** Without a start time, members differ only by the time that {@code init} took, and none may run early. */
    private static long firstMs(List<Schedule> members) {
        LongStream firsts = members.stream().mapToLong(member -> member.dueMs);
        return (members.getFirst().cadence.phaseMs.isEmpty() ? firsts.max() : firsts.min()).orElseThrow();
    }

    private long begin(Series begun, List<Schedule> members) {
        series.put(begun.cadence, begun);
        for (Schedule member : members) {
            member.series = begun;
            begun.punctuators.add(member.punctuator.getClass());
            timetable(begun.cadence.type).move(member, Math.max(begun.dueMs, member.startMs));
        }
        return begun.dueMs;
    }

    /**
     * Adds the due times of the series to {@code saved}, which is committed as offset metadata.
     *
     * @param transactionIsEmpty whether the transaction processed and wrote nothing; frequent wall-clock punctuations
     *     then keep their previously saved time, so that they cause no commit
     */
    public void save(OffsetValues saved, boolean transactionIsEmpty) {
        for (Series each : Iterables.limit(series.values(), MAX_SAVED)) {
            steps++;
            if (!transactionIsEmpty
                    || each.cadence.type == PunctuationType.STREAM_TIME
                    || each.cadence.intervalMs >= ALWAYS_SAVED_INTERVAL_MS) {
                each.savedDueMs = each.dueMs;
            }
            saved.put(each.name, each.savedDueMs);
        }
    }

    /** Returns how many schedules were compared or visited, as a measure of the work done so far. */
    long steps() {
        return steps;
    }

    /** Calls a punctuator with its processor as the current node. */
    public interface Runner {
        void run(GraphNode node, Punctuator punctuator, long time);
    }

    /**
     * The settings of a schedule.
     *
     * @param phaseMs the remainder of the start time by the interval, if the processor gave a start time
     */
    private record Cadence(GraphNode node, PunctuationType type, long intervalMs, OptionalLong phaseMs) {
        boolean includes(long timeMs) {
            return phaseMs.isEmpty() || timeMs % intervalMs == phaseMs.getAsLong();
        }

        /** The name is part of the format of offset metadata. */
        String seriesName(int members) {
            return node.name() + "#" + type + "#" + intervalMs + "@" + phaseMs.orElse(-1) + "*" + members;
        }
    }

    /**
     * The schedules of one cadence that a processor made in {@code init}. They are due together, so their order does
     * not matter.
     *
     * <p>Schedules that depend on data, such as one timer for each stored order, are other timers after the next {@code
     * init}, and must not inherit a due time. A series is therefore continued only while its members are constant: the
     * next {@code init} makes as many, and the processor has neither cancelled one nor scheduled another like them.
     */
    private static final class Series {
        final Cadence cadence;
        final String name;
        final Set<Class<?>> punctuators = new HashSet<>();
        long dueMs;
        long savedDueMs;

        Series(Cadence cadence, String name, long dueMs) {
            this.cadence = cadence;
            this.name = name;
            this.dueMs = dueMs;
            this.savedDueMs = dueMs;
        }
    }

    private static final class Schedule {
        final Cadence cadence;
        final long startMs;
        final Punctuator punctuator;
        final long sequence;
        long dueMs;

        @Nullable
        Series series;

        Schedule(Cadence cadence, long startMs, Punctuator punctuator, long sequence, long dueMs) {
            this.cadence = cadence;
            this.startMs = startMs;
            this.punctuator = punctuator;
            this.sequence = sequence;
            this.dueMs = dueMs;
        }
    }

    /** The schedules of one type, for each processor in the order of their due times. */
    private final class Timetable {
        private final Map<GraphNode, NavigableSet<Schedule>> byNode = new HashMap<>();

        /** The earliest due time; {@link Long#MAX_VALUE} without a schedule. */
        long nextMs = Long.MAX_VALUE;

        void add(Schedule schedule) {
            byNode.computeIfAbsent(schedule.cadence.node, _ -> new TreeSet<>(this::compare))
                    .add(schedule);
            nextMs = Math.min(nextMs, schedule.dueMs);
        }

        private int compare(Schedule one, Schedule other) {
            steps++;
            int byTime = Long.compare(one.dueMs, other.dueMs);
            return byTime != 0 ? byTime : Long.compare(one.sequence, other.sequence);
        }

        /** Returns false if the schedule has already ended. */
        boolean remove(Schedule schedule) {
            NavigableSet<Schedule> schedules = byNode.get(schedule.cadence.node);
            if (schedules == null || !schedules.remove(schedule)) {
                return false;
            }
            findNext();
            return true;
        }

        /** Sets the due time. Returns false if the schedule has ended. */
        boolean move(Schedule schedule, long dueMs) {
            if (!remove(schedule)) {
                return false;
            }
            schedule.dueMs = dueMs;
            add(schedule);
            return true;
        }

        Stream<Schedule> of(GraphNode node) {
            return byNode.getOrDefault(node, Collections.emptyNavigableSet()).stream();
        }

        void removeAll(GraphNode node) {
            byNode.remove(node);
            findNext();
        }

        private void findNext() {
            nextMs = Long.MAX_VALUE;
            for (NavigableSet<Schedule> schedules : byNode.values()) {
                if (!schedules.isEmpty()) {
                    nextMs = Math.min(nextMs, schedules.first().dueMs);
                }
            }
        }

        List<Schedule> due(long timeMs, Predicate<GraphNode> nodes) {
            List<Schedule> due = new ArrayList<>();
            byNode.forEach((node, schedules) -> {
                if (nodes.test(node)) {
                    for (Schedule schedule : schedules) {
                        steps++;
                        if (schedule.dueMs > timeMs) {
                            break;
                        }
                        due.add(schedule);
                    }
                }
            });
            due.sort(Comparator.comparingLong(schedule -> schedule.sequence));
            return due;
        }
    }
}
