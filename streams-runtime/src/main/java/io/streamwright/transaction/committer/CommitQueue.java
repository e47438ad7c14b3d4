package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the commits that wait for a committer, and decides which of them share a transaction.
 *
 * <p>Each commit is in one {@link Lane}, and each lane has at most one transaction in flight. There are as many
 * committers as lanes, so a lane that is slow or stuck delays no other. A slower broker makes the groups larger, never
 * more numerous.
 *
 * <p>Thread-safe: one lock, under which nothing blocks. Times are milliseconds of a monotonic clock.
 */
final class CommitQueue {
    private static final long NEVER = Long.MAX_VALUE;

    private final Gathering gathering;
    private final LongSupplier clockMs;
    private final IntConsumer wake;

    /** The commits that are ready to go. Those of one batch stay together, unless a partition stalls. */
    private final Map<Lane, Deque<List<PendingCommit>>> waiting = new EnumMap<>(Lane.class);

    private final Map<Lane, CommitGroup> inFlight = new EnumMap<>(Lane.class);
    private final Set<TopicPartition> stalled = new HashSet<>();

    /** The idle committers by number. */
    private final NavigableSet<Integer> idle = new TreeSet<>();

    /** The partitions in which no transaction can end, and the commits that wait for them outside the lanes. */
    private Set<TopicPartition> unavailable = Set.of();

    private final List<PendingCommit> held = new ArrayList<>();

    private long mainSentMs;

    CommitQueue(int stages, LongSupplier clockMs, IntConsumer wake) {
        this.clockMs = clockMs;
        this.wake = wake;
        this.gathering = new Gathering(this, stages, this::wakeCommitter);
        for (Lane lane : Lane.values()) {
            waiting.put(lane, new ArrayDeque<>());
        }
    }

    Gathering gathering() {
        return gathering;
    }

    /**
     * Adds a task's commit.
     *
     * @param alone whether it is likely to delay or fail a group
     */
    synchronized void add(PendingCommit commit, boolean alone) {
        enqueue(alone ? Lane.ALONE : Lane.MAIN, List.of(commit));
        if (!alone) {
            gathering.commitArrived(clockMs.getAsLong());
        }
    }

    private void enqueue(Lane lane, List<PendingCommit> commits) {
        List<PendingCommit> free = new ArrayList<>();
        List<PendingCommit> apart = new ArrayList<>();
        for (PendingCommit pending : commits) {
            if (pending.commit().writesTo(unavailable)) {
                held.add(pending);
            } else {
                (pending.commit().writesTo(stalled) ? apart : free).add(pending);
            }
        }
        append(lane, free);
        append(Lane.STALLED, apart);
    }

    private void append(Lane lane, List<PendingCommit> commits) {
        if (commits.isEmpty()) {
            return;
        }
        Deque<List<PendingCommit>> batches = batches(lane);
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
        if (!idle.isEmpty()) {
            wake.accept(idle.first());
        }
    }

    private Deque<List<PendingCommit>> batches(Lane lane) {
        return requireNonNull(waiting.get(lane));
    }

    /** Returns the next group for an idle committer; empty if there is none, or another committer should send it. */
    synchronized Optional<CommitGroup> take(int committer, long nowMs) {
        boolean isNew = idle.add(committer);
        if (committer != idle.first()) {
            if (isNew) {
                wakeIfDue();
            }
            return Optional.empty();
        }
        while (gathering.hasMoreStages() && gathering.endMs() <= nowMs) {
            gathering.nextStage(Iterables.concat(batches(Lane.MAIN)), nowMs);
        }
        for (Lane lane : Lane.values()) {
            if (dueMs(lane) <= nowMs) {
                CommitGroup group = nextGroup(lane);
                if (lane == Lane.MAIN) {
                    mainSentMs = nowMs;
                    gathering.sent();
                }
                inFlight.put(lane, group);
                idle.remove(committer);
                wakeIfDue();
                return Optional.of(group);
            }
        }
        return Optional.empty();
    }

    /** Wakes the first idle committer, which may have changed, if there is work for it. */
    private void wakeIfDue() {
        if (nextDueMs() != NEVER) {
            wakeCommitter();
        }
    }

    /** Returns when an idle committer must call {@link #take} again, unless it is woken. */
    synchronized long nextDueMs(int committer) {
        if (!idle.contains(committer)) {
            return Long.MIN_VALUE;
        }
        return committer == idle.first() ? nextDueMs() : NEVER;
    }

    private long nextDueMs() {
        long dueMs = NEVER;
        for (Lane lane : Lane.values()) {
            dueMs = Math.min(dueMs, dueMs(lane));
        }
        return dueMs;
    }

    private long dueMs(Lane lane) {
        if (lane == Lane.MAIN) {
            return gathering.endMs();
        }
        return inFlight.containsKey(lane) || batches(lane).isEmpty() ? NEVER : Long.MIN_VALUE;
    }

    private CommitGroup nextGroup(Lane lane) {
        Deque<List<PendingCommit>> batches = batches(lane);
        List<PendingCommit> commits = new ArrayList<>();
        while ((lane.merges || commits.isEmpty()) && !batches.isEmpty()) {
            commits.addAll(batches.remove());
        }
        commits.removeIf(PendingCommit::isWithdrawn);
        Set<TopicPartition> written = new HashSet<>();
        if (!stalled.isEmpty()) {
            commits.forEach(commit -> written.addAll(commit.commit().records().partitions()));
            written.retainAll(stalled);
        }
        return new CommitGroup(commits, written);
    }

    /** Ends a group's transaction, and queues those of its commits that are to be sent again. */
    synchronized void finish(CommitGroup group, List<PendingCommit> again) {
        Lane lane = release(group);

        enqueue(lane == Lane.STALLED ? Lane.MAIN : lane, again);
        wakeIfDue();
    }

    /** Ends a group's transaction, and queues its commits in two halves, to find the one that made it fail. */
    synchronized void split(CommitGroup group) {
        finish(group, List.of());
        List<PendingCommit> commits = group.commits();
        append(Lane.SPLIT, commits.subList(0, commits.size() / 2));
        append(Lane.SPLIT, commits.subList(commits.size() / 2, commits.size()));
    }

    private Lane release(CommitGroup group) {
        Lane lane = laneOf(group);
        inFlight.remove(lane);
        if (lane == Lane.MAIN) {
            gathering.ended(mainSentMs, clockMs.getAsLong());
        }
        if (!batches(lane).isEmpty()) {
            changed(lane);
        }
        return lane;
    }

    @SuppressWarnings("ReferenceEquality") // comparing the commits would only be slower
    private Lane laneOf(CommitGroup group) {
        return inFlight.entrySet().stream()
                .filter(entry -> entry.getValue() == group)
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    /**
     * Notes that a group waits for partitions that do not acknowledge. Commits that write to them are set apart from
     * now on, and so is the group if there is room.
     */
    synchronized void stalled(CommitGroup group, Set<TopicPartition> partitions) {
        if (!inFlight.containsKey(Lane.STALLED)) {
            release(group);
            inFlight.put(Lane.STALLED, group);
        }
        stalled.removeAll(group.stalled());
        stalled.addAll(partitions);
        reconsider(Lane.MAIN, Lane.MAIN);
        reconsider(Lane.STALLED, Lane.MAIN);
    }

    /** Notes that the partitions of a group have acknowledged all its records. */
    synchronized void acknowledged(CommitGroup group) {
        if (!stalled.isEmpty()) {
            group.commits()
                    .forEach(commit -> commit.commit().records().partitions().forEach(stalled::remove));
            reconsider(Lane.STALLED, Lane.MAIN);
        }
    }

    /** Holds back the commits that write to these partitions, and releases those that no longer do. */
    synchronized void unavailable(Set<TopicPartition> partitions) {
        if (!partitions.equals(unavailable)) {
            unavailable = partitions;
            List<PendingCommit> before = List.copyOf(held);
            held.clear();
            reconsider(Lane.MAIN, Lane.MAIN);
            reconsider(Lane.STALLED, Lane.MAIN);
            enqueue(Lane.MAIN, before);
        }
    }

    private void reconsider(Lane from, Lane to) {
        List<PendingCommit> commits =
                batches(from).stream().flatMap(List::stream).toList();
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
        List<PendingCommit> commits;
        synchronized (this) {
            held.removeIf(PendingCommit::isWithdrawn);
            commits = List.copyOf(held);
        }
        commits.forEach(commit -> commit.delayed(error));
    }

    /** Tells the tasks with waiting commits of an error that keeps all committers from sending them. */
    void delayAll(RuntimeException error) {
        List<PendingCommit> commits = new ArrayList<>();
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
        /** The halves of groups that have failed. */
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
