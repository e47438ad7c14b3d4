package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.BiMap;
import com.google.common.collect.EnumHashBiMap;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Holds the commits that wait for a committer, and decides which of them share a transaction.
 *
 * <p>Each commit is in one {@link Lane}, and each lane has at most one transaction in flight. There are as many
 * committers as lanes, so a lane that is slow or stuck delays no other. A slower broker makes the bundles larger, never
 * more numerous.
 *
 * <p>Two committers are enough while all goes well: one sends while the other checks its last transaction. The others open their
 * producers at the first sign of trouble, which includes work that neither of the two takes, and keep them.
 *
 * <p>Thread-safe: one lock, under which nothing blocks. Times are milliseconds of a monotonic clock.
 */
final class CommitQueue {
    private static final int USUAL_COMMITTERS = 2;
    private static final Lane[] LANES = Lane.values();

    private final Gathering gathering;
    private final LongSupplier clockMs;
    private final List<Signal> committers;

    /** The commits that are ready to go. Those of one batch stay together, unless a partition stalls. */
    private final Map<Lane, Deque<List<TaskCommit>>> waiting = new EnumMap<>(Lane.class);

    private final BiMap<Lane, Bundle> inFlight = EnumHashBiMap.create(Lane.class);
    private final Set<TopicPartition> stalled = new HashSet<>();

    /** The idle committers by number. */
    private final NavigableSet<Integer> idle = new TreeSet<>();

    /** The partitions in which no transaction can end, and the commits that wait for them outside the lanes. */
    private Set<TopicPartition> unavailable = Set.of();

    private final List<TaskCommit> held = new ArrayList<>();

    /** From when all committers are needed. While work waits and none is idle, that is soon. */
    private long allNeededFromMs = SteppedLoop.NEVER;

    /**
     * Creates an empty queue.
     *
     * @param gatherings creates the gathering from its lock and the action that wakes a committer
     * @param committers wakes each of them
     */
    CommitQueue(BiFunction<Object, Runnable, Gathering> gatherings, LongSupplier clockMs, List<Signal> committers) {
        this.clockMs = clockMs;
        this.committers = committers;
        this.gathering = gatherings.apply(this, this::wakeCommitter);
        for (Lane lane : LANES) {
            waiting.put(lane, new ArrayDeque<>());
        }
    }

    /** Returns how many of the committers, from the first, should have a producer. */
    synchronized int neededCommitters() {
        return allNeededFromMs <= clockMs.getAsLong() ? committers.size() : USUAL_COMMITTERS;
    }

    /** Returns from when a committer should have a producer, unless it is woken. */
    synchronized long neededFromMs(int committer) {
        return committer < USUAL_COMMITTERS ? SteppedLoop.AT_ONCE : allNeededFromMs;
    }

    synchronized void needAllCommitters() {
        needAllCommittersFrom(SteppedLoop.AT_ONCE);
    }

    private void needAllCommittersFrom(long timeMs) {
        if (timeMs < allNeededFromMs) {
            allNeededFromMs = timeMs;
            committers.forEach(Signal::raise);
        }
    }

    Gathering gathering() {
        return gathering;
    }

    /**
     * Adds a task's commit.
     *
     * @param alone whether it is likely to delay or fail a bundle
     */
    synchronized void add(TaskCommit commit, boolean alone) {
        enqueue(alone ? Lane.ALONE : Lane.MAIN, List.of(commit));
        if (!alone) {
            gathering.commitArrived(clockMs.getAsLong());
        }
    }

    private void enqueue(Lane lane, List<TaskCommit> commits) {
        List<TaskCommit> free = new ArrayList<>();
        List<TaskCommit> apart = new ArrayList<>();
        for (TaskCommit commit : commits) {
            if (commit.writesTo(unavailable)) {
                held.add(commit);
            } else {
                (commit.writesTo(stalled) ? apart : free).add(commit);
            }
        }
        append(lane, free);
        append(Lane.STALLED, apart);
    }

    private void append(Lane lane, List<TaskCommit> commits) {
        if (commits.isEmpty()) {
            return;
        }
        if (lane != Lane.MAIN) {
            needAllCommitters();
        }
        Deque<List<TaskCommit>> batches = batches(lane);
        if (batches.isEmpty()) {
            changed(lane);
        }
        batches.add(commits);
    }

    /** Reacts to a lane that has got work or has become free. */
    private void changed(Lane lane) {
        if (inFlight.containsKey(lane)) {
            return;
        }
        if (lane == Lane.MAIN) {
            gathering.start(clockMs.getAsLong());
        }
        wakeCommitter();
    }

    private void wakeCommitter() {
        if (idle.isEmpty()) {
            needAllCommittersFrom(clockMs.getAsLong() + StallLimit.MIN_MS);
        } else {
            committers.get(idle.first()).raise();
        }
    }

    private Deque<List<TaskCommit>> batches(Lane lane) {
        return requireNonNull(waiting.get(lane));
    }

    /** Leaves the next bundles to the other committers, until this one asks again. */
    synchronized void leave(int committer) {
        idle.remove(committer);
        wakeIfDue();
    }

    /** Returns the next bundle for an idle committer; null if there is none, or another committer should send it. */
    synchronized @Nullable Bundle take(int committer, long nowMs) {
        if (nowMs < allNeededFromMs) {
            allNeededFromMs = SteppedLoop.NEVER;
        }
        boolean isNew = idle.add(committer);
        if (committer != idle.first()) {
            if (isNew) {
                wakeIfDue();
            }
            return null;
        }
        for (Lane lane : LANES) {
            if (lane == Lane.MAIN ? gathering.isComplete(batches(lane), nowMs) : dueMs(lane) <= nowMs) {
                Bundle bundle = nextBundle(lane);
                if (lane == Lane.MAIN) {
                    gathering.sent(nowMs);
                }
                inFlight.put(lane, bundle);
                idle.remove(committer);
                wakeIfDue();
                return bundle;
            }
        }
        return null;
    }

    /** Wakes the first idle committer, which may have changed, if there is work for it. */
    private void wakeIfDue() {
        if (nextDueMs() != SteppedLoop.NEVER) {
            wakeCommitter();
        }
    }

    /** Returns when an idle committer must call {@link #take} again, unless it is woken. */
    synchronized long nextDueMs(int committer) {
        if (!idle.contains(committer)) {
            return SteppedLoop.AT_ONCE;
        }
        return committer == idle.first() ? nextDueMs() : SteppedLoop.NEVER;
    }

    private long nextDueMs() {
        long dueMs = SteppedLoop.NEVER;
        for (Lane lane : LANES) {
            dueMs = Math.min(dueMs, dueMs(lane));
        }
        return dueMs;
    }

    private long dueMs(Lane lane) {
        if (lane == Lane.MAIN) {
            return gathering.endMs();
        }
        return inFlight.containsKey(lane) || batches(lane).isEmpty() ? SteppedLoop.NEVER : SteppedLoop.AT_ONCE;
    }

    private Bundle nextBundle(Lane lane) {
        Deque<List<TaskCommit>> batches = batches(lane);
        List<TaskCommit> commits = new ArrayList<>();
        while ((lane.merges || commits.isEmpty()) && !batches.isEmpty()) {
            commits.addAll(batches.remove());
        }
        commits.removeIf(TaskCommit::isWithdrawn);
        Set<TopicPartition> written = new HashSet<>();
        if (!stalled.isEmpty()) {
            commits.forEach(commit -> written.addAll(commit.records.partitions));
            written.retainAll(stalled);
        }
        return gathering.bundle(commits, written);
    }

    /** Ends a bundle's transaction, and queues those of its commits that are to be sent again. */
    synchronized void finish(Bundle bundle, List<TaskCommit> again) {
        Lane lane = release(bundle);
        enqueue(lane == Lane.STALLED ? Lane.MAIN : lane, again);
        wakeIfDue();
    }

    /** Ends a bundle's transaction, and queues its commits in two halves, to find the one that made it fail. */
    synchronized void split(Bundle bundle) {
        finish(bundle, List.of());
        List<TaskCommit> commits = bundle.commits;
        append(Lane.SPLIT, commits.subList(0, commits.size() / 2));
        append(Lane.SPLIT, commits.subList(commits.size() / 2, commits.size()));
    }

    private Lane release(Bundle bundle) {
        Lane lane = requireNonNull(inFlight.inverse().remove(bundle));
        if (lane == Lane.MAIN) {
            gathering.ended(clockMs.getAsLong());
        }
        if (!batches(lane).isEmpty()) {
            changed(lane);
        }
        return lane;
    }

    /**
     * Notes that a bundle waits for partitions that do not acknowledge. Commits that write to them are set apart from
     * now on, and so is the bundle if there is room.
     */
    synchronized void stalled(Bundle bundle, Set<TopicPartition> partitions) {
        needAllCommitters();
        if (!inFlight.containsKey(Lane.STALLED)) {
            release(bundle);
            inFlight.put(Lane.STALLED, bundle);
        }
        stalled.removeAll(bundle.stalled);
        stalled.addAll(partitions);
        reconsider(Lane.MAIN, Lane.MAIN);
        reconsider(Lane.STALLED, Lane.MAIN);
    }

    /** Notes that the partitions of a bundle have acknowledged all its records. */
    synchronized void acknowledged(Bundle bundle) {
        if (!stalled.isEmpty()) {
            bundle.commits.forEach(commit -> commit.records.partitions.forEach(stalled::remove));
            reconsider(Lane.STALLED, Lane.MAIN);
        }
    }

    /** Holds back the commits that write to these partitions, and releases those that no longer do. */
    synchronized void unavailable(Set<TopicPartition> partitions) {
        if (!partitions.equals(unavailable)) {
            unavailable = partitions;
            List<TaskCommit> before = List.copyOf(held);
            held.clear();
            reconsider(Lane.MAIN, Lane.MAIN);
            reconsider(Lane.STALLED, Lane.MAIN);
            enqueue(Lane.MAIN, before);
        }
    }

    private void reconsider(Lane from, Lane to) {
        List<TaskCommit> commits = batches(from).stream().flatMap(List::stream).toList();
        batches(from).clear();
        enqueue(to, commits);
    }

    synchronized boolean hasCommits() {
        return waiting.values().stream()
                .flatMap(Deque::stream)
                .flatMap(List::stream)
                .anyMatch(commit -> !commit.isWithdrawn());
    }

    /** Tells the tasks whose commits wait for unavailable partitions why they do. */
    void delayHeld(RuntimeException error) {
        List<TaskCommit> commits;
        synchronized (this) {
            held.removeIf(TaskCommit::isWithdrawn);
            commits = List.copyOf(held);
        }
        commits.forEach(commit -> commit.delayed(error));
    }

    /** Tells the tasks with waiting commits of an error that keeps all committers from sending them. */
    void delayAll(RuntimeException error) {
        List<TaskCommit> commits = new ArrayList<>();
        synchronized (this) {
            waiting.values().forEach(batches -> batches.forEach(commits::addAll));
        }
        commits.forEach(commit -> commit.delayed(error));
    }

    /** A kind of commits that must not wait for the other kinds. */
    enum Lane {
        /** All commits that give no reason for another lane. */
        MAIN(true),
        /** Commits that write to a partition that has stopped acknowledging records. */
        STALLED(true),
        /** The halves of bundles that have failed. */
        SPLIT(false),
        /** Very large commits, and those of tasks whose last commit failed. */
        ALONE(false);

        /** Whether all waiting commits go in one transaction. */
        private final boolean merges;

        Lane(boolean merges) {
            this.merges = merges;
        }
    }
}
