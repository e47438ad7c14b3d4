package io.streamwright.runtime.group;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.assign.GroupFormat;
import io.streamwright.assign.GroupLeader;
import io.streamwright.assign.Instance;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.MemberState;
import io.streamwright.assign.PartitionOwners;
import io.streamwright.assign.Readiness;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.GroupParticipant;
import io.streamwright.loop.Causes;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.reading.Supervisor;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This instance's side of the rebalance protocol: reports its tasks and applies its assignments.
 *
 * <p><b>Rule:</b> the instance is {@code REBALANCING} while its assignment has moving tasks, because queries find no owner of
 * their keys. That ends after {@link #MOVE_LIMIT} at the latest, so that an owner that cannot close a task holds up no other
 * instance.
 *
 * <p>Until {@link #begin}, the instance reports that it is starting, and runs nothing: see {@link GroupLeader}. It cannot shut the
 * others down then, since they may well be able to run.
 *
 * <p>Thread-safe. Callbacks run on the membership thread.
 */
public final class RebalanceParticipant implements GroupParticipant {
    /** The name under which the {@link Supervisor} waits for moving tasks. */
    public static final String MOVING_TASKS = "moving tasks";

    private static final Duration MOVE_LIMIT = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RebalanceParticipant.class);

    private static final int NONE = -1;
    private static final Duration METADATA_BACKOFF = Duration.ofSeconds(1);

    private final String applicationId;
    private final Instance instance;
    private final Member local;
    private final GroupLeader leader;
    private final Supervisor supervisor;
    private final Clock clock;
    private final Duration reservation;
    private final CountDownLatch shutdownSent = new CountDownLatch(1);
    private String stop = "";
    /**
     * The group generation of the last accepted assignment, or {@code NONE}. It is not set when the leader rejects this
     * instance, which must not appear to be running in the next rebalance.
     */
    private int generation = NONE;

    private @Nullable TaskHolder holder;

    /** The readiness in the last subscription, which the next assignment is for. */
    private Readiness reported = Readiness.STARTING;

    /** When tasks were first reserved for this instance during its start. */
    private OptionalLong reservedSinceNanos = OptionalLong.empty();
    /** When to request a follow-up rebalance. */
    private OptionalLong nextRebalanceNanos = OptionalLong.empty();
    /** Whether a standby has caught up since the last subscription was sent. */
    private boolean caughtUp;

    private boolean hasBeenAssigned;
    /** Since when all assignments have had moving tasks; empty if the last one has none. Volatile: written under the lock. */
    private volatile OptionalLong movingSinceNanos = OptionalLong.empty();

    /**
     * Creates a participant, whose workers are attached later by {@link #begin}.
     *
     * @param reservation how long tasks may wait for this instance to finish its start
     */
    public RebalanceParticipant(
            String applicationId,
            Instance instance,
            Member local,
            GroupLeader leader,
            Supervisor supervisor,
            Clock clock,
            Duration reservation) {
        this.applicationId = applicationId;
        this.instance = instance;
        this.local = local;
        this.leader = leader;
        this.supervisor = supervisor;
        this.clock = clock;
        this.reservation = reservation;
    }

    /** Asks all instances to shut down at the next rebalance, unless this one is still starting. */
    public synchronized void requestShutdown(String reason) {
        if (holder != null) {
            stop = reason;
        }
    }

    /** Waits until any shutdown request has been distributed. The wait is bounded, as the group may be unreachable. */
    public void awaitShutdownSent(Duration timeout) {
        synchronized (this) {
            if (stop.isEmpty()) {
                return;
            }
        }
        if (!Uninterruptibles.awaitUninterruptibly(shutdownSent, timeout)) {
            LOG.warn(
                    "other instances of application {} did not receive the shutdown request within {}",
                    applicationId,
                    timeout);
        }
    }

    /** Returns whether the group has accepted this instance's topology, and has not dropped the instance since. */
    public synchronized boolean isAdmitted() {
        return generation != NONE;
    }

    /** Attaches the workers of an instance that has finished its start. They get tasks in the next rebalance. */
    public synchronized void begin(TaskHolder workers) {
        holder = workers;
    }

    private Readiness readiness() {
        if (holder != null) {
            return Readiness.READY;
        }
        boolean isOverdue = reservedSinceNanos.isPresent()
                && clock.nanoTime() - reservedSinceNanos.getAsLong() >= reservation.toNanos();
        return isOverdue ? Readiness.OVERDUE : Readiness.STARTING;
    }

    private void awaitMovingTasks(MemberAssignment assignment) {
        if (!assignment.group().moving().isEmpty() && movingSinceNanos.isEmpty()) {
            movingSinceNanos = OptionalLong.of(clock.nanoTime());
            supervisor.rebalanceUntilReady(Set.of(MOVING_TASKS));
        }
    }

    private void run(TaskHolder workers, MemberAssignment assignment) {
        workers.run(assignment.active(), assignment.standby());
        if (assignment.group().moving().isEmpty()) {
            movingSinceNanos = OptionalLong.empty();
            supervisor.done(MOVING_TASKS); // only now, when the supervisor waits for the tasks that have arrived
        }
    }

    /** Ends an overdue wait for moving tasks. Call it periodically; it does not wait for a running rebalance. */
    public void limitWaitForMovingTasks() {
        OptionalLong since = movingSinceNanos;
        if (since.isPresent() && clock.nanoTime() - since.getAsLong() >= MOVE_LIMIT.toNanos()) {
            supervisor.done(MOVING_TASKS);
        }
    }

    /** Makes a scheduled follow-up rebalance due now, because a standby is ready to become active. */
    public synchronized void standbyCaughtUp() {
        caughtUp = true;
    }

    @Override
    public synchronized boolean wantsRound() {
        if (readiness() != reported || (holder != null && holder.isReleaseDue())) {
            return true;
        }
        return nextRebalanceNanos.isPresent() && (caughtUp || clock.nanoTime() - nextRebalanceNanos.getAsLong() >= 0);
    }

    @Override
    public synchronized boolean isUnableToWork() {
        return holder != null && holder.isUnableToWork();
    }

    @Override
    public synchronized byte[] introduce() {
        nextRebalanceNanos = OptionalLong.empty();
        caughtUp = false;
        reported = readiness();
        if (holder != null) {
            holder.rebalanceBegins();
        }
        Set<TaskId> held = holder == null ? Set.of() : holder.held();
        Set<TaskId> present = holder == null ? Set.of() : holder.present();
        // Assignors need a worker. An instance without one leaves the group after the rebalance.
        Instance current = holder == null ? instance : instance.with(Math.max(1, holder.targetWorkers()));
        return GroupFormat.write(new MemberState(current, generation, held, local.positions(present), stop, reported));
    }

    @Override
    public Map<String, byte[]> lead(Map<String, byte[]> members) {
        Map<String, MemberState> states = new HashMap<>();
        members.forEach((member, state) -> states.put(member, GroupFormat.readState(state)));
        Map<String, byte[]> assignments = new HashMap<>();
        leader.lead(states).forEach((member, assignment) -> {
            MemberState state = Objects.requireNonNull(states.get(member), () -> "no member " + member);
            assignments.put(
                    member, GroupFormat.write(assignment, state.instance().fingerprint()));
        });
        return assignments;
    }

    @Override
    public Map<String, Set<TopicPartition>> owners(Map<String, byte[]> members, Map<String, byte[]> assignments) {
        return PartitionOwners.of(members, assignments, leader.tasks().get(), local::inputs);
    }

    @Override
    public synchronized void assigned(int newGeneration, byte[] bytes) {
        // A restarted static member first gets the assignment of its predecessor, which it need not be able to read.
        Optional<MemberAssignment> assignment = !hasBeenAssigned && GroupFormat.isOutdated(bytes)
                ? Optional.empty()
                : GroupFormat.readPart(bytes, leader.fingerprint());
        hasBeenAssigned = true;
        if (assignment.isPresent()) {
            apply(newGeneration, assignment.get());
            return;
        }
        LOG.info(
                "application {} requests another rebalance: its assignment was computed for the previous topology",
                applicationId);
        nextRebalanceNanos = OptionalLong.of(clock.nanoTime());
    }

    private void apply(int newGeneration, MemberAssignment assignment) {
        if (!assignment.refusal().isEmpty()) {
            supervisor.shutDown(new StreamsException(
                    "this instance cannot join application " + applicationId + ": " + assignment.refusal()));
            return;
        }
        if (!assignment.stop().isEmpty()) {
            shutdownSent.countDown();
            if (!stop.isEmpty()) {
                return; // this instance requested the shutdown and is already stopping
            }
            supervisor.shutDown(new StreamsException("an instance of application " + applicationId
                    + " asked all of them to shut down: " + assignment.stop()));
            return;
        }
        TaskHolder workers = holder;
        if (workers == null || reported != Readiness.READY) {
            admit(newGeneration, assignment);
            return;
        }
        awaitMovingTasks(assignment); // before queries see the assignment
        if (!prepare(assignment)) {
            return;
        }
        generation = newGeneration;
        LOG.info(
                "application {} was assigned tasks={} standbys={}",
                applicationId,
                assignment.active(),
                assignment.standby());
        nextRebalanceNanos = assignment.nextRebalance().isZero()
                ? OptionalLong.empty()
                : OptionalLong.of(clock.nanoTime() + assignment.nextRebalance().toNanos());
        run(workers, assignment);
    }

    /**
     * A restarted static member gets its former assignment without a rebalance. Those tasks wait for it like reserved ones, and so
     * do any that it was about to release.
     */
    private void admit(int newGeneration, MemberAssignment assignment) {
        generation = newGeneration;
        local.admitted(assignment);
        boolean isAwaited =
                !assignment.active().isEmpty() || !assignment.group().moving().isEmpty();
        if (isAwaited && reservedSinceNanos.isEmpty()) {
            reservedSinceNanos = OptionalLong.of(clock.nanoTime());
        }
        LOG.info(
                "application {} has joined its group, and gets tasks when it has started; reserved={}",
                applicationId,
                assignment.active());
    }

    private boolean prepare(MemberAssignment assignment) {
        try {
            if (local.prepare(assignment)) {
                return true;
            }
            LOG.warn(
                    "application {} cannot see all partitions of tasks={} yet, and requests another rebalance",
                    applicationId,
                    assignment.active());
            nextRebalanceNanos = OptionalLong.of(clock.nanoTime() + METADATA_BACKOFF.toNanos());
        } catch (StreamsException failure) {
            supervisor.fatal(failure);
        }
        return false;
    }

    @Override
    public boolean refused(RuntimeException cause) {
        return supervisor.shouldRetry(new StreamsException(
                "application " + applicationId + " cannot stay in its group: " + Causes.message(cause), cause));
    }

    @Override
    public void failed(RuntimeException cause) {
        supervisor.fatal(new StreamsException(
                "application " + applicationId + " is no longer a member of its group: " + Causes.message(cause),
                cause));
    }

    @Override
    public synchronized void lost() {
        LOG.warn("this instance has dropped out of the group of application {}, and closes its tasks", applicationId);
        generation = NONE;
        nextRebalanceNanos = OptionalLong.empty();
        if (holder != null) {
            holder.drop();
        }
    }

    /**
     * Reports this instance's local state to a rebalance, and prepares the instance for its assignment. Must be
     * thread-safe.
     */
    public interface Member {
        /**
         * Returns, for each task with local state, the sum of the changelog offsets that its stores have reached. The
         * task assignor computes lags from it.
         *
         * @param inUse the active tasks whose stores are open or about to open, which are omitted
         */
        Map<TaskId, Long> positions(Set<TaskId> inUse);

        /** Returns the input partitions of any task of the application; empty for an unknown task. */
        Set<TopicPartition> inputs(TaskId task);

        /** Receives an assignment that was made while the instance was starting. Its tasks must not run. */
        void admitted(MemberAssignment assignment);

        /**
         * Prepares for an assignment before the workers get it. Returns false to request another rebalance.
         *
         * @throws StreamsException to stop the application
         */
        boolean prepare(MemberAssignment assignment);
    }
}
