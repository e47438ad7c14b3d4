package io.streamwright.transaction.committer;

import com.google.common.collect.Iterables;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Streams;
import io.streamwright.loop.Signal;
import io.streamwright.loop.SteppedLoop;
import io.streamwright.transaction.committer.MainLanes.MainLane;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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
 * <p>Each commit is in one {@link Lane}: ordinary commits in the {@link MainLanes}, and others in one of three side lanes. There are as
 * many committers as lanes, so a lane that is slow or stuck delays no other. A slower broker makes the bundles larger, never more numerous.
 *
 * <p>While all goes well, the main lanes need one committer more than their number: it sends while another checks its last
 * transaction. The others open their producers at the first sign of trouble, which includes work that nobody takes. All keep them.
 *
 * <p>Thread-safe: one lock, under which nothing blocks. Times are milliseconds of a monotonic clock.
 */
@SuppressWarnings("ReferenceEquality") // lanes and bundles are told apart by identity
final class CommitQueue {
    static final int SIDE_LANES = 3;

    final AppendCost appendCost;
    private final MainLanes mainLanes;

    /** Commits that write to a partition that has stopped acknowledging records. */
    private final Lane stalledLane;

    /** The halves of bundles that have failed. */
    private final Lane splitLane = new Lane();

    /** Very large commits, and those of tasks whose last commit failed. */
    private final Lane aloneLane = new Lane();

    private final Iterable<Lane> lanes;
    private final LongSupplier clockMs;
    private final List<Signal> committers;
    private final Set<TopicPartition> stalled = new HashSet<>();

    /** The idle committers by number. */
    private final NavigableSet<Integer> idle = new TreeSet<>();

    /** The partitions in which no transaction can end, and the commits that wait for them outside the lanes. */
    private Set<TopicPartition> unavailable = Set.of();

    private final List<TaskCommit> held = new ArrayList<>();

    /** From when all committers are needed. While work waits and none is idle, that is soon. */
    private long allNeededFromMs = SteppedLoop.NEVER;

    private long turns;

    /**
     * Creates an empty queue.
     *
     * @param gatherings creates the gathering of a main lane from its lock and the action that wakes a committer
     * @param committers wakes each of them, including those that further workers will bring
     */
    CommitQueue(
            BiFunction<Object, Runnable, Gathering> gatherings,
            AppendCost cost,
            MainLanes.Limits limits,
            LongSupplier clockMs,
            List<Signal> committers) {
        this.appendCost = cost;
        this.clockMs = clockMs;
        this.committers = committers;
        this.mainLanes = new MainLanes(() -> gatherings.apply(this, this::wakeCommitter), cost, limits);
        this.stalledLane = new MergingLane(cost, limits.bundleNanos());
        this.lanes = Iterables.concat(mainLanes.all(), List.of(stalledLane, splitLane, aloneLane));
    }

    /** Returns how many of the committers, from the first, should have a producer. */
    synchronized int neededCommitters() {
        return mainLanes.all().size() + (allNeededFromMs <= clockMs.getAsLong() ? SIDE_LANES : 1);
    }

    /** Returns from when a committer should have a producer, unless it is woken. */
    synchronized long neededFromMs(int committer) {
        int beyondMainLanes = committer - mainLanes.all().size();
        if (beyondMainLanes >= SIDE_LANES) {
            return SteppedLoop.NEVER;
        }
        return beyondMainLanes < 1 ? SteppedLoop.AT_ONCE : allNeededFromMs;
    }

    synchronized void needAllCommitters() {
        needAllCommittersFrom(SteppedLoop.AT_ONCE);
    }

    private void needAllCommittersFrom(long timeMs) {
        if (timeMs < allNeededFromMs) {
            allNeededFromMs = timeMs;
            wakeAllCommitters();
        }
    }

    void wakeAllCommitters() {
        committers.forEach(Signal::raise);
    }

    /** Adds a worker to the first lane. */
    synchronized Gathering.Attendee attend(Runnable wake) {
        return mainLanes.first().gathering.attend(wake);
    }

    synchronized int workers() {
        return mainLanes.workers();
    }

    /**
     * Adds a task's commit.
     *
     * @param alone whether it is likely to delay or fail a bundle
     */
    synchronized void add(TaskCommit commit, boolean alone) {
        if (alone) {
            enqueue(aloneLane, List.of(commit));
        } else {
            MainLane lane = mainLanes.of(commit);
            enqueue(lane, List.of(commit));
            lane.gathering.commitArrived(clockMs.getAsLong());
        }
    }

    private void enqueueInMainLanes(List<TaskCommit> commits) {
        Multimaps.asMap(Multimaps.index(commits, mainLanes::of)).forEach(this::enqueue);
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
        append(stalledLane, apart);
    }

    private void append(Lane lane, List<TaskCommit> commits) {
        if (commits.isEmpty()) {
            return;
        }
        if (!(lane instanceof MainLane)) {
            needAllCommitters();
        }
        if (lane.waiting.isEmpty()) {
            changed(lane);
        }
        lane.waiting.add(commits);
    }

    /** Reacts to a lane that has got work or has become free. */
    private void changed(Lane lane) {
        if (lane.inFlight == null) {
            lane.prepare(clockMs.getAsLong());
            wakeCommitter();
        }
    }

    private void wakeCommitter() {
        if (idle.isEmpty()) {
            needAllCommittersFrom(clockMs.getAsLong() + StallLimit.MIN_MS);
        } else {
            committers.get(idle.first()).raise();
        }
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
        Lane lane = longestUnserved(nowMs);
        if (lane == null) {
            return null;
        }
        idle.remove(committer);
        if (lane instanceof MainLane main) {
            divide(main, nowMs);
        }
        Bundle bundle = bundleOf(lane.next(nowMs));
        lane.inFlight = bundle;
        lane.lastTurn = ++turns;
        wakeIfDue();
        return bundle;
    }

    /** The due lanes take turns, since most committers may be checking their last transactions. */
    private @Nullable Lane longestUnserved(long nowMs) {
        Lane chosen = null;
        for (Lane lane : lanes) {
            if ((chosen == null || lane.lastTurn < chosen.lastTurn) && lane.isDue(nowMs)) {
                chosen = lane;
            }
        }
        return chosen;
    }

    private void divide(MainLane lane, long nowMs) {
        int before = mainLanes.all().size();
        enqueueInMainLanes(mainLanes.divide(lane, nowMs));
        if (mainLanes.all().size() > before) {
            wakeAllCommitters();
        }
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
        for (Lane lane : lanes) {
            dueMs = Math.min(dueMs, lane.dueMs());
        }
        return dueMs;
    }

    private Bundle bundleOf(List<TaskCommit> commits) {
        commits.removeIf(TaskCommit::isWithdrawn);
        Set<TopicPartition> written = new HashSet<>();
        if (!stalled.isEmpty()) {
            commits.forEach(commit -> written.addAll(commit.records.partitions));
            written.retainAll(stalled);
        }
        return mainLanes.first().gathering.bundle(commits, written);
    }

    /** Ends a bundle's transaction, and queues those of its commits that are to be sent again. */
    synchronized void finish(Bundle bundle, List<TaskCommit> again) {
        Lane lane = release(bundle);
        if (lane == splitLane || lane == aloneLane) {
            enqueue(lane, again);
        } else {
            enqueueInMainLanes(again);
        }
        wakeIfDue();
    }

    /** Ends a bundle's transaction, and queues its commits in two halves, to find the one that made it fail. */
    synchronized void split(Bundle bundle) {
        finish(bundle, List.of());
        List<TaskCommit> commits = bundle.commits;
        append(splitLane, commits.subList(0, commits.size() / 2));
        append(splitLane, commits.subList(commits.size() / 2, commits.size()));
    }

    private Lane release(Bundle bundle) {
        Lane lane = Iterables.find(lanes, each -> each.inFlight == bundle);
        lane.release(clockMs.getAsLong());
        if (lane instanceof MainLane main) {
            enqueueInMainLanes(mainLanes.merge(main));
        }
        if (!lane.waiting.isEmpty()) {
            changed(lane);
        }
        return lane;
    }

    /**
     * Notes that a bundle waits for partitions that do not acknowledge. Commits that write to them are set apart from
     * now on, and so is the bundle if there is room.
     *
     * @return false if the bundle still occupies its lane
     */
    synchronized boolean stalled(Bundle bundle, Set<TopicPartition> partitions) {
        needAllCommitters();
        if (stalledLane.inFlight == null) {
            release(bundle);
            stalledLane.inFlight = bundle;
        }
        stalled.removeAll(bundle.stalled);
        stalled.addAll(partitions);
        reconsiderAll();
        return stalledLane.inFlight == bundle;
    }

    /** Notes that the partitions of a bundle have acknowledged all its records. */
    synchronized void acknowledged(Bundle bundle) {
        if (!stalled.isEmpty()) {
            bundle.commits.forEach(commit -> commit.records.partitions.forEach(stalled::remove));
            enqueueInMainLanes(stalledLane.removeAll());
        }
    }

    /** Holds back the commits that write to these partitions, and releases those that no longer do. */
    synchronized void unavailable(Set<TopicPartition> partitions) {
        if (!partitions.equals(unavailable)) {
            unavailable = partitions;
            List<TaskCommit> before = List.copyOf(held);
            held.clear();
            reconsiderAll();
            enqueueInMainLanes(before);
        }
    }

    private void reconsiderAll() {
        mainLanes.all().forEach(lane -> enqueue(lane, lane.removeAll()));
        enqueueInMainLanes(stalledLane.removeAll());
    }

    synchronized boolean hasCommits() {
        return Streams.stream(lanes)
                .flatMap(lane -> lane.waiting.stream())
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
            lanes.forEach(lane -> lane.waiting.forEach(commits::addAll));
        }
        commits.forEach(commit -> commit.delayed(error));
    }
}
