package io.streamwright.transaction.committer;

import io.streamwright.transaction.committer.Gathering.Attendee;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Divides the workers among the lanes for ordinary commits. Each lane gathers its own workers.
 *
 * <p><b>Rule: workers share a lane while appending their commits takes at most 50 ms, or a tenth of the time since its last bundle.</b>
 * A lane that has gathered more passes workers to unused lanes, and two lanes that together had half of that become one. So a light
 * load has one lane, a heavy load has one for each worker, and each further transaction carries enough records to be worth its markers.
 * A task has one commit at a time, so it keeps its order on any lane.
 *
 * <p>Guarded by the lock of the {@link CommitQueue}.
 */
final class MainLanes {
    private static final long MIN_SHARED_NANOS = Duration.ofMillis(50).toNanos();

    /** Lanes would not help a process that is slow for lack of cores, where everything else takes longer too. */
    private static final int CYCLES_PER_SHARED_TIME = 10;

    private final Supplier<Gathering> gatherings;
    private final AppendCost cost;
    private final Limits limits;
    private final List<MainLane> lanes = new ArrayList<>();

    MainLanes(Supplier<Gathering> gatherings, AppendCost cost, Limits limits) {
        this.gatherings = gatherings;
        this.cost = cost;
        this.limits = limits;
        lanes.add(new MainLane());
    }

    /** Returns the lanes that the load has needed so far. */
    List<MainLane> all() {
        return lanes;
    }

    MainLane first() {
        return lanes.getFirst();
    }

    int workers() {
        return lanes.stream().mapToInt(lane -> lane.gathering.workers.size()).sum();
    }

    /** Returns the lane of the worker that has the commit's task. */
    MainLane of(TaskCommit commit) {
        for (MainLane lane : lanes.subList(1, lanes.size())) {
            if (lane.gathering.workers.stream().anyMatch(worker -> worker.tasks.contains(commit.task))) {
                return lane;
            }
        }
        return first();
    }

    /**
     * Passes workers to other lanes if a lane has gathered too much.
     *
     * @return their commits, which must be queued again
     */
    List<TaskCommit> divide(MainLane lane, long nowMs) {
        List<TaskCommit> moved = new ArrayList<>();
        List<TaskCommit> gathered = lane.gathered();
        long totalNanos = cost.nanosOf(recordsOf(gathered));
        long sharedNanos = lane.sharedNanosAt(nowMs);
        if (totalNanos <= sharedNanos) {
            return moved;
        }
        // With fewer lanes than workers, the last one must not get all the rest.
        long shareNanos = Math.max(sharedNanos, totalNanos / (1 + limits.lanes - lanesInUse()));
        MainLane filling = lane;
        long filled = 0;
        for (Attendee worker : List.copyOf(lane.gathering.workers)) {
            List<TaskCommit> own = gathered.stream()
                    .filter(commit -> worker.tasks.contains(commit.task))
                    .toList();
            long records = recordsOf(own);
            if (filled > 0 && records > 0 && cost.nanosOf(filled + records / 2) > shareNanos) {
                Optional<MainLane> unused = unusedLane();
                if (unused.isPresent()) {
                    filling = unused.get();
                    filling.sentMs = lane.sentMs;
                    filled = 0;
                }
            }
            filled += records;
            filling.lastRecords = filled;
            if (filling != lane) {
                worker.moveTo(filling.gathering);
                moved.addAll(own);
            }
        }
        if (!moved.isEmpty()) {
            List<TaskCommit> kept = lane.removeAll();
            kept.removeAll(moved);
            lane.waiting.add(kept);
        }
        return moved;
    }

    /**
     * Passes all workers of a lane whose transaction has ended to another, if both have had little to send.
     *
     * @return their commits, which must be queued again
     */
    List<TaskCommit> merge(MainLane lane) {
        for (MainLane other : lanes) {
            if (other != lane
                    && !other.gathering.workers.isEmpty()
                    && cost.nanosOf(lane.lastRecords + other.lastRecords) <= lane.lastSharedNanos / 2) {
                other.lastRecords += lane.lastRecords;
                List.copyOf(lane.gathering.workers).forEach(worker -> worker.moveTo(other.gathering));
                return lane.removeAll();
            }
        }
        return List.of();
    }

    private long lanesInUse() {
        return lanes.stream().filter(MainLane::isInUse).count();
    }

    private Optional<MainLane> unusedLane() {
        if (lanesInUse() == lanes.size() && lanes.size() < Math.min(limits.lanes, workers())) {
            lanes.add(new MainLane());
        }
        return lanes.stream().filter(lane -> !lane.isInUse()).findFirst();
    }

    private static long recordsOf(List<TaskCommit> commits) {
        return commits.stream().mapToLong(commit -> commit.records.count).sum();
    }

    /**
     * What the main lanes may do.
     *
     * @param lanes their largest number
     * @param bundleNanos the time for appending after which a bundle leaves further commits to the next
     */
    record Limits(int lanes, long bundleNanos) {
        /** One lane, which sends all that it has gathered. */
        static final Limits UNDIVIDED = new Limits(1, Long.MAX_VALUE);
    }

    /** The ordinary commits of some workers. */
    final class MainLane extends MergingLane {
        final Gathering gathering = gatherings.get();

        /** The records that it had gathered for its last bundle, and the time within which they could share it. */
        private long lastRecords;

        private long lastSharedNanos;
        private OptionalLong sentMs = OptionalLong.empty();

        private MainLane() {
            super(cost, limits.bundleNanos);
        }

        private long sharedNanosAt(long nowMs) {
            long cycleNanos = TimeUnit.MILLISECONDS.toNanos(nowMs - sentMs.orElse(nowMs));
            return Math.max(MIN_SHARED_NANOS, cycleNanos / CYCLES_PER_SHARED_TIME);
        }

        private List<TaskCommit> gathered() {
            return waiting.stream().flatMap(List::stream).toList();
        }

        private boolean isInUse() {
            return !gathering.workers.isEmpty() || inFlight != null || !waiting.isEmpty();
        }

        @Override
        void prepare(long nowMs) {
            gathering.start(nowMs);
        }

        @Override
        long dueMs() {
            return gathering.endMs();
        }

        @Override
        boolean isDue(long nowMs) {
            return gathering.isComplete(waiting, nowMs);
        }

        @Override
        List<TaskCommit> next(long nowMs) {
            lastRecords = recordsOf(gathered());
            lastSharedNanos = sharedNanosAt(nowMs);
            sentMs = OptionalLong.of(nowMs);
            gathering.sent(nowMs);
            return super.next(nowMs);
        }

        @Override
        void release(long nowMs) {
            super.release(nowMs);
            gathering.ended(nowMs);
        }
    }
}
