package io.streamwright.runtime.status;

import io.streamwright.assign.TaskSpec;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.ApplicationRole;
import io.streamwright.runtime.orders.InstanceOrders;
import io.streamwright.task.TaskStatus;
import io.streamwright.task.graph.TaskWatch;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/**
 * Holds the latest status of each local task, the end offsets of its partitions, and the instance's recent errors.
 *
 * <p>Thread-safe. The lock is taken once per batch of work, never per record.
 */
public final class StatusBoard {
    /** The state that the global stores publish once they are restored. */
    public static final String FOLLOWING = "FOLLOWING";

    private static final long SLOW_COMMIT_MS = 1_500;

    private final Map<TaskId, TaskStatus> statuses = new HashMap<>();
    private final Map<TaskId, OpenTask> open = new ConcurrentHashMap<>();
    private final LogProbe probe;
    private final MarkerProbe markers = new MarkerProbe();
    private final InstanceOrders orders = new InstanceOrders();
    private final ErrorTimeline errors;
    private final HungWorkers hungWorkers;
    /**
     * The summed counters, such as records and commits, of tasks that were revoked or moved to another thread. Keeps
     * the instance's totals from dropping.
     */
    private Totals former = Totals.NONE;

    private long version;

    // Volatile: set by the starting thread.
    private volatile Optional<String> startupStep = Optional.empty();

    // Volatile: set by the thread that follows the deployment topic.
    private volatile ApplicationRole role = ApplicationRole.UNKNOWN;

    private volatile Set<String> outdatedOutputs = Set.of();

    // Volatile: set by the thread that follows a shadow's original.
    private volatile Optional<String> ofOriginal = Optional.empty();

    // Volatile: set by the failover thread.
    private volatile boolean isWithdrawn;

    // Volatile: set by the group's thread.
    private volatile Set<TaskId> assignedTasks = Set.of();

    // Volatile: set by the status thread.
    private volatile Map<TaskId, Long> standstills = Map.of();

    public StatusBoard(Clock clock) {
        this.probe = new LogProbe(clock);
        this.errors = new ErrorTimeline(clock);
        this.hungWorkers = new HungWorkers(open.values(), clock);
    }

    public LogProbe probe() {
        return probe;
    }

    public InstanceOrders orders() {
        return orders;
    }

    MarkerProbe markers() {
        return markers;
    }

    public ErrorTimeline errors() {
        return errors;
    }

    public HungWorkers hungWorkers() {
        return hungWorkers;
    }

    /** Notes the call to the log that the start of the application waits for; empty between calls. */
    public void startupStep(Optional<String> step) {
        startupStep = step;
    }

    public Optional<String> startupStep() {
        return startupStep;
    }

    public void role(ApplicationRole next) {
        role = next;
    }

    public ApplicationRole role() {
        return role;
    }

    public void outdatedOutputs(Set<String> names) {
        outdatedOutputs = names;
    }

    /** Returns the outputs that wait for a mend. Those of a shadow or a retired application are not its own. */
    public Set<String> outdatedOutputs() {
        return role.counterpart().isPresent() ? Set.of() : outdatedOutputs;
    }

    /** Notes the sentence for a shadow whose original has switched to another. */
    public void originalRetired(String finding) {
        ofOriginal = Optional.of(finding);
    }

    /** Returns a sentence if a retirement has ended this instance's input for good. */
    Optional<String> retirement() {
        return role.isRetired() ? Optional.of("The application is " + role + ". Stop this instance.") : ofOriginal;
    }

    /** Notes whether the instance stays out of its group, because it cannot reach a broker. */
    public void withdrawn(boolean withdrawn) {
        isWithdrawn = withdrawn;
    }

    boolean isWithdrawn() {
        return isWithdrawn;
    }

    /** Returns whether some task cannot read or commit at present, for which the log may be the reason. */
    public boolean waitsForLog(long nowMs) {
        return probe.outageMs().isPresent()
                || snapshot().statuses().values().stream().anyMatch(status -> switch (status.stage()) {
                    case OPENING, RESTORING, CLOSING -> true;
                    case ENDING -> nowMs - status.callSentMs() >= SLOW_COMMIT_MS;
                    case READY -> status.backoffEndMs() > nowMs;
                    case FAILED, CLOSED -> false;
                });
    }

    /** Notes the active tasks that the workers are to run; none while the instance is out of its group. */
    public void assignedTasks(Set<TaskId> tasks) {
        assignedTasks = Set.copyOf(tasks);
    }

    Set<TaskId> assignedTasks() {
        return assignedTasks;
    }

    void standstills(Map<TaskId, Long> sinceMs) {
        standstills = Map.copyOf(sinceMs);
    }

    Map<TaskId, Long> standstills() {
        return standstills;
    }

    public void opened(OpenTask task) {
        open.put(task.spec().id(), task);
    }

    Map<TaskId, OpenTask> openTasks() {
        return Map.copyOf(open);
    }

    public synchronized void publish(TaskId task, TaskStatus status) {
        if (!status.equals(statuses.put(task, status))) {
            signal();
        }
    }

    /** Returns the input offsets that a task has yet to process; NaN until that is known for all its partitions. */
    public double lag(TaskId task) {
        TaskStatus status;
        synchronized (this) {
            status = statuses.get(task);
        }
        if (status == null || status.positions().isEmpty()) {
            return Double.NaN;
        }
        probe.watch();
        LogOffsets ends = probe.offsets();
        double sum = 0;
        for (Map.Entry<TopicPartition, Long> consumed : status.positions().entrySet()) {
            OptionalLong lag = ends.lag(consumed.getKey(), consumed.getValue());
            sum += lag.isPresent() ? (double) lag.getAsLong() : Double.NaN;
        }
        return sum;
    }

    /** Removes the status of a task that left its worker, keeping its counters in the totals. */
    public synchronized void moved(TaskId task) {
        open.remove(task);
        TaskStatus last = statuses.remove(task);
        if (last != null) {
            former = former.plus(last);
        }
        signal();
    }

    /**
     * Wakes the threads in {@link #awaitChange} although no task status changed, for example after a state transition
     * of the application.
     */
    public synchronized void signal() {
        version++;
        notifyAll();
    }

    /** Returns all statuses and the board's version, which grows with each change. */
    public synchronized Snapshot snapshot() {
        return new Snapshot(version, Map.copyOf(statuses), former);
    }

    /**
     * Waits until a task's status or the application's state has changed, for at most {@code timeout}.
     *
     * @param seenVersion the change counter of the caller's last snapshot; the call returns at once if it is outdated
     */
    public synchronized void awaitChange(long seenVersion, Duration timeout) throws InterruptedException {
        long leftNanos = timeout.toNanos();
        long deadlineNanos = Clock.system().nanoTime() + leftNanos;
        while (version == seenVersion && leftNanos > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            leftNanos = deadlineNanos - Clock.system().nanoTime();
        }
    }

    /**
     * The statuses of all open tasks at one moment.
     *
     * @param version a counter that increases with each change
     * @param former the summed counters, such as records and commits, of tasks that were revoked or moved to another
     *     thread
     */
    public record Snapshot(long version, Map<TaskId, TaskStatus> statuses, Totals former) {
        /** Returns the instance's totals. */
        Totals total() {
            Totals total = former;
            for (TaskStatus status : statuses.values()) {
                total = total.plus(status);
            }
            return total;
        }
    }

    /**
     * An active task and the name of the thread that has opened it.
     *
     * @param transactionalId empty if the task shares transactions with others
     */
    public record OpenTask(TaskSpec spec, String thread, TaskWatch watch, Optional<String> transactionalId) {}
}
