package io.streamwright.runtime.status;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Loops;
import io.streamwright.processor.TaskId;
import io.streamwright.task.TaskStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop that drives the {@link LogProbe}, {@link Standstills} and the {@link PeriodicSummary}, so that they go on
 * while workers are held up. Confined to its thread.
 */
public final class StatusLoop {

    private static final Logger LOG = LoggerFactory.getLogger(StatusLoop.class);

    private static final long TICK_MS = 250;
    private static final int TICKS_PER_SECOND = 4;

    private final StatusSources sources;
    private final EngineLog log;
    private final PeriodicSummary summary;
    private final Standstills standstills;
    private final Runnable everySecond;

    /** Each task's status when its commit count last changed. */
    private final Map<TaskId, TaskStatus> atLastCommit = new HashMap<>();

    private long tick;

    /**
     * Creates a loop that is not started.
     *
     * @param everySecond other periodic work of the instance, which must not block
     */
    public StatusLoop(StatusSources sources, EngineLog log, long summaryIntervalMs, Runnable everySecond) {
        this.everySecond = everySecond;
        this.sources = sources;
        this.log = log;
        this.summary = new PeriodicSummary(sources, summaryIntervalMs);
        this.standstills = new Standstills(sources);
    }

    public void start(Loops loops) {
        loops.repeat("status", TICK_MS, sources.clock(), this::update);
    }

    private void update() {
        try {
            sources.board().hungWorkers().logChanges();
            if (tick % TICKS_PER_SECOND == 0) {
                everySecond.run();
            }
            LogProbe probe = sources.board().probe();
            probe.served(newlyCommitted());
            if (probe.isDue()) {
                probe.start(log, positions());
            }
            sources.board().markers().startIfDue(log, sources.clock());
            if (tick % TICKS_PER_SECOND == 1) { // in another tick than user code, which may throw
                standstills.check();
            }
            summary.logIfDue();
        } catch (Throwable e) { // user code runs here too, and hangs must still be reported after its errors
            LOG.warn("cannot update the status; processing is not affected", e);
        }
        tick++;
    }

    /** Returns the inputs that have advanced in the tasks that have committed since the last call. */
    private Set<TopicPartition> newlyCommitted() {
        Map<TaskId, TaskStatus> statuses = sources.board().snapshot().statuses();
        atLastCommit.keySet().retainAll(statuses.keySet());
        Set<TopicPartition> advanced = new HashSet<>();
        statuses.forEach((task, status) -> {
            TaskStatus before = atLastCommit.putIfAbsent(task, status);
            if (before != null
                    && before.transactions().commits() != status.transactions().commits()) {
                atLastCommit.put(task, status);
                advanced.addAll(Maps.filterEntries(
                                status.positions(),
                                input -> input.getValue() > before.positions().getOrDefault(input.getKey(), 0L))
                        .keySet());
            }
        });
        return advanced;
    }

    private Map<TopicPartition, Long> positions() {
        Map<TopicPartition, Long> positions = new HashMap<>();
        for (TaskSpec task : sources.localTasks().active().orElse(List.of())) {
            task.inputs().keySet().forEach(input -> positions.put(input, 0L));
        }
        sources.board().snapshot().statuses().values().forEach(status -> positions.putAll(status.positions()));
        sources.restoreReports().restoring().forEach(restore -> positions.put(restore.changelog(), restore.position()));
        if (positions.isEmpty()) { // an instance without tasks must notice an outage too
            sources.localTasks().anyInput().ifPresent(input -> positions.put(input, Long.MAX_VALUE));
        }
        return positions;
    }
}
