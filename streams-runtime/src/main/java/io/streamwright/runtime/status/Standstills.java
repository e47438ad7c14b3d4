package io.streamwright.runtime.status;

import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.Wait;
import io.streamwright.task.TaskStatus;
import io.streamwright.task.TaskStatus.Stage;
import io.streamwright.task.Workload;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the tasks that stand still.
 *
 * <p><b>Rule: a task stands still if it has had work and no commit for longer than {@link #limitMs}.</b> The cause plays no
 * part; {@link Diagnosis} adds it to the message.
 *
 * <ul>
 *   <li>Work is opening, closing, an uncommitted transaction, a turn that does not end, and input that the task may
 *       process. An input whose broker does not respond is assumed to have records. A paused application has no work.
 *   <li>While input waits, a commit counts only if it brings the task further. A punctuator thus hides no standstill.
 *   <li>An opening task cannot commit, and takes turns with the others. Its time does not count while any of them advances.
 * </ul>
 *
 * <p>Confined to the {@link StatusLoop}. Times are milliseconds of a monotonic clock.
 */
final class Standstills {

    private static final Logger LOG = LoggerFactory.getLogger(Standstills.class);
    private static final long WARNING_INTERVAL_MS = 60_000;

    private final StatusSources sources;
    private final Map<TaskId, Pending> pending = new HashMap<>();
    private Openings openings = new Openings(0, 0, 0, 0);
    private long checkedMs;
    private long warnAtMs;

    Standstills(StatusSources sources) {
        this.sources = sources;
    }

    /** Publishes and logs the tasks that stand still now. */
    void check() {
        Observation seen = Observation.of(sources);
        Openings current = Openings.of(seen, sources.board().hungWorkers().beats());
        Set<TaskId> tasks =
                Sets.union(sources.board().assignedTasks(), seen.open().keySet());
        pending.keySet().retainAll(tasks);
        Map<TaskId, Long> still = new HashMap<>();
        for (TaskId task : tasks) {
            TaskStatus status = seen.statuses().getOrDefault(task, TaskStatus.NONE);
            if (sources.supervisor().isPaused()
                    || sources.board().orders().isPaused(seen.nowMs())
                    || !hasWork(task, status, seen)) {
                pending.remove(task);
                continue;
            }
            Pending work = pending.get(task);
            if (work == null || hasAdvanced(work.status(), status, seen)) {
                work = new Pending(seen.nowMs(), status);
            } else if (isOpening(status) && !current.equals(openings)) {
                // A task that restores again after each failed commit keeps the time that it has lost.
                work = new Pending(
                        status.started() ? work.sinceMs() + seen.nowMs() - checkedMs : seen.nowMs(), work.status());
            }
            pending.put(task, work);
            if (seen.nowMs() - work.sinceMs() > limitMs()) {
                still.put(task, work.sinceMs());
            }
        }
        openings = current;
        checkedMs = seen.nowMs();
        sources.board().standstills(still);
        logChanges(seen.standstills().keySet(), still.keySet());
    }

    /** Allows for a transaction that times out and, as far as a task waits for a commit, for its repetition. */
    private long limitMs() {
        StatusSources.Settings settings = sources.settings();
        long timeoutMs = settings.task().transactionTimeoutMs();
        return LongMath.saturatedAdd(
                settings.task().commitIntervalMs(), Math.clamp(settings.requestTimeoutMs(), timeoutMs, 2 * timeoutMs));
    }

    private boolean hasWork(TaskId task, TaskStatus status, Observation seen) {
        return status.stage() != Stage.CLOSED
                && (status.stage() != Stage.READY
                        || status.workload().isUncommitted()
                        || status.backoffEndMs() > seen.nowMs()
                        || hasInput(status, seen)
                        || Optional.ofNullable(seen.open().get(task))
                                .flatMap(open -> open.watch().look())
                                .filter(turn -> turn.sinceMs() < checkedMs)
                                .isPresent());
    }

    private static boolean hasInput(TaskStatus status, Observation seen) {
        return status.workload().hasDueRecords()
                || status.workload().wantedInputs().stream()
                        .anyMatch(input -> seen.unreachable().contains(input)
                                || seen.offsets()
                                                .lag(input, status.positions().get(input))
                                                .orElse(0)
                                        > 0);
    }

    private static boolean hasAdvanced(TaskStatus before, TaskStatus now, Observation seen) {
        Workload work = now.workload();
        if (work.commits() == before.workload().commits()) {
            // Neither the end of the opening nor reading past aborted records needs a commit.
            return (now.started() && !before.started())
                    || (now.settled() && sumOfPositions(now) > sumOfPositions(before));
        }
        // A large emission takes many commits, for which the queued records wait.
        boolean emits = work.hasDueRecords()
                && now.transactions().commits() != before.transactions().commits();
        return !now.positions().equals(before.positions()) || (!work.wasStalled() && (emits || !hasInput(now, seen)));
    }

    private static long sumOfPositions(TaskStatus status) {
        return status.positions().values().stream().mapToLong(Long::longValue).sum();
    }

    private static boolean isOpening(TaskStatus status) {
        return status.stage() == Stage.OPENING || status.stage() == Stage.RESTORING;
    }

    /** Writes one line for each kind of wait, because an outage stops all tasks at once. */
    private void logChanges(Set<TaskId> before, Set<TaskId> now) {
        if (!now.containsAll(before)) {
            LOG.info("the standstill of tasks {} has ended", Wording.names(Sets.difference(before, now)));
        }
        if (now.isEmpty() || (before.containsAll(now) && checkedMs < warnAtMs)) {
            return;
        }
        warnAtMs = checkedMs + WARNING_INTERVAL_MS;
        List<TaskReport> reports = new TaskReports(sources).all();
        Map<Wait.Kind, List<TaskReport>> byKind = reports.stream()
                .filter(task -> now.contains(task.id()))
                .collect(Collectors.groupingBy(task -> task.waitingFor().kind()));
        byKind.forEach((kind, alike) -> LOG.warn(
                "tasks {} stand still, waiting.for={}. Task {}: {}",
                Wording.names(alike.stream().map(TaskReport::id).toList()),
                kind,
                alike.getFirst().id(),
                alike.getFirst().waitingFor()));
    }

    /** Work that has waited since the task had this status. */
    private record Pending(long sinceMs, TaskStatus status) {}

    /** Changes whenever the opening of some task advances. */
    private record Openings(int created, long started, long restoredOffsets, long beats) {

        static Openings of(Observation seen, long beats) {
            return new Openings(
                    seen.open().size(),
                    seen.statuses().values().stream()
                            .filter(TaskStatus::started)
                            .count(),
                    seen.restores().stream()
                            .mapToLong(restore -> restore.position() - restore.startOffset())
                            .sum(),
                    beats);
        }
    }
}
