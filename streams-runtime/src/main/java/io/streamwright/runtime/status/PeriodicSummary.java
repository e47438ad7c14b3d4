package io.streamwright.runtime.status;

import io.streamwright.runtime.TaskReport;
import io.streamwright.runtime.Wait;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs an instance's work once per {@code log.summary.interval.ms}. Confined to the {@link StatusLoop}. */
final class PeriodicSummary {

    /** Has the name that docs/operate/troubleshooting.md lists, which logging configurations refer to. */
    private static final Logger LOG = LoggerFactory.getLogger("io.streamwright.runtime.PeriodicSummary");

    private final StatusSources sources;
    private final long intervalMs;

    private long lastMs;
    private Totals last = Totals.NONE;

    /** Creates a summary that is never logged if the interval is negative. */
    PeriodicSummary(StatusSources sources, long intervalMs) {
        this.sources = sources;
        this.intervalMs = intervalMs;
        this.lastMs = sources.clock().monotonicMs();
    }

    /** Logs the counts since the last summary, and for each kind of standstill the sentence of one task. */
    void logIfDue() {
        long elapsedMs = sources.clock().monotonicMs() - lastMs;
        if (intervalMs < 0 || elapsedMs < intervalMs || !LOG.isInfoEnabled()) {
            return;
        }
        lastMs += elapsedMs;
        Totals total = sources.board().snapshot().total();
        List<TaskReport> tasks = new TaskReports(sources).all();
        Map<Wait.Kind, Integer> waits = new EnumMap<>(Wait.Kind.class);
        tasks.forEach(task -> waits.merge(task.waitingFor().kind(), 1, Integer::sum));
        LOG.info(
                "application {} in the last {}: records={} commits={} aborts={} dropped={} errors={}; now lag={} tasks={} waiting.for={} role={}",
                sources.settings().applicationId(),
                Wording.duration(elapsedMs),
                total.records() - last.records(),
                total.commits() - last.commits(),
                total.aborts() - last.aborts(),
                total.dropped() - last.dropped(),
                errors(total) - errors(last),
                tasks.stream().mapToLong(task -> task.lag().orElse(0)).sum(),
                tasks.size(),
                waits,
                sources.board().role());
        last = total;
        waits.keySet().removeAll(List.of(Wait.Kind.NOTHING, Wait.Kind.INPUT));
        for (TaskReport task : tasks) {
            if (waits.remove(task.waitingFor().kind()) != null) {
                LOG.info("task {}: {}", task.id(), task.waitingFor().sentence());
            }
        }
    }

    private static long errors(Totals counters) {
        return counters.errors().values().stream().mapToLong(Long::longValue).sum();
    }
}
