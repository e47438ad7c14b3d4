package io.streamwright.runtime.group;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.assign.GroupFormat;
import io.streamwright.assign.GroupLeader;
import io.streamwright.assign.MemberPart;
import io.streamwright.assign.MemberState;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.GroupParticipant;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This instance's side of its group: says what the workers have, and lets them have what the group decides.
 *
 * <p>Thread-safe: rounds come on the membership's thread, the first part may come before there are workers.
 */
public final class GroupSeat implements GroupParticipant {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSeat.class);

    private static final int NONE = -1;
    private static final Duration METADATA_BACKOFF = Duration.ofSeconds(1);

    private final String applicationId;
    private final Description description;
    private final GroupLeader leader;
    private final Predicate<MemberPart> onPart;
    private final Predicate<RuntimeException> onRefusal;
    private final Consumer<RuntimeException> onEnd;
    private final Clock clock;
    private final CountDownLatch stopTold = new CountDownLatch(1);
    private String stop = "";
    /** The last in which it was told what to run: whoever was refused is not at work, and says so. */
    private int generation = NONE;

    private @Nullable TaskHolder holder;
    private @Nullable MemberPart waiting;
    /** When the group is to decide anew though nothing else has changed. */
    private OptionalLong nextRoundNanos = OptionalLong.empty();
    /** Whether a followed task has caught up since the group was told of it last. */
    private boolean caughtUp;
    // Volatile: set by the membership's thread while it asks, compared by any.
    private volatile @Nullable Thread asking;

    /**
     * Makes a seat whose workers come later.
     *
     * @param applicationId for log lines
     * @param description says of this instance what others have to know
     * @param leader decides when this instance leads
     * @param onPart prepares for an assignment before the workers get it; returns false to ask for another one, and throws a {@link
     *     StreamsException} to end the application
     * @param onRefusal asks the uncaught exception handler whether to continue; ends the application if not
     * @param onEnd ends the application when all instances are to stop, or the membership has failed
     * @param clock says when a round is due that was decided
     */
    public GroupSeat(
            String applicationId,
            Description description,
            GroupLeader leader,
            Predicate<MemberPart> onPart,
            Predicate<RuntimeException> onRefusal,
            Consumer<RuntimeException> onEnd,
            Clock clock) {
        this.applicationId = applicationId;
        this.description = description;
        this.leader = leader;
        this.onPart = onPart;
        this.onRefusal = onRefusal;
        this.onEnd = onEnd;
        this.clock = clock;
    }

    /** From the next round on all instances know that they are to stop. */
    public synchronized void requestStop(String reason) {
        stop = reason;
    }

    /** Waits until they know, if they are to; for a bounded time, as the group may be out of reach. */
    public void awaitStopTold(Duration timeout) {
        synchronized (this) {
            if (stop.isEmpty()) {
                return;
            }
        }
        if (!Uninterruptibles.awaitUninterruptibly(stopTold, timeout)) {
            LOG.warn(
                    "other instances of application {} could not be told in {} that they are to shut down",
                    applicationId,
                    timeout);
        }
    }

    /** Takes the workers, which get what has been decided by now. */
    public synchronized void begin(TaskHolder workers) {
        holder = workers;
        MemberPart part = waiting;
        waiting = null;
        if (part != null) {
            workers.run(part.active(), part.standby());
        }
    }

    /** A task that this instance follows could be run here now: if that is what the group waits for, it need not wait longer. */
    public synchronized void standbyCaughtUp() {
        caughtUp = true;
    }

    @Override
    public synchronized boolean wantsRound() {
        return nextRoundNanos.isPresent() && (caughtUp || clock.nanoTime() - nextRoundNanos.getAsLong() >= 0);
    }

    @Override
    public synchronized byte[] introduce() {
        nextRoundNanos = OptionalLong.empty();
        caughtUp = false;
        Set<TaskId> held = holder == null ? Set.of() : holder.held();
        Set<TaskId> present = holder == null ? Set.of() : holder.present();
        return GroupFormat.write(description.of(generation, held, present, stop));
    }

    @Override
    public Map<String, byte[]> lead(Map<String, byte[]> members) {
        Map<String, MemberState> states = new HashMap<>();
        members.forEach((member, state) -> states.put(member, GroupFormat.readState(state)));
        Map<String, byte[]> parts = new HashMap<>();
        leader.lead(states).forEach((member, part) -> {
            MemberState state = Objects.requireNonNull(states.get(member), () -> "no member " + member);
            parts.put(member, GroupFormat.write(part, state.instance().program()));
        });
        return parts;
    }

    @Override
    public synchronized void assigned(int newGeneration, byte[] bytes) {
        Optional<MemberPart> part = GroupFormat.readPart(bytes, leader.program());
        if (part.isPresent()) {
            take(newGeneration, part.get());
            return;
        }
        LOG.info(
                "application {} waits for another round: what the group has for it was meant for the program that ran here before",
                applicationId);
        nextRoundNanos = OptionalLong.of(clock.nanoTime());
    }

    private void take(int newGeneration, MemberPart part) {
        if (!part.refusal().isEmpty()) {
            onEnd.accept(new StreamsException(
                    "this instance cannot join application " + applicationId + ": " + part.refusal()));
            return;
        }
        if (!part.stop().isEmpty()) {
            stopTold.countDown();
            if (!stop.isEmpty()) {
                return; // it was this one that asked, and it is stopping already
            }
            onEnd.accept(new StreamsException(
                    "an instance of application " + applicationId + " asked all of them to shut down: " + part.stop()));
            return;
        }
        if (!prepare(part)) {
            return;
        }
        generation = newGeneration;
        LOG.info("application {} is to run tasks={} standbys={}", applicationId, part.active(), part.standby());
        nextRoundNanos = part.nextRound().isZero()
                ? OptionalLong.empty()
                : OptionalLong.of(clock.nanoTime() + part.nextRound().toNanos());
        if (holder == null) {
            waiting = part;
        } else {
            holder.run(part.active(), part.standby());
        }
    }

    private boolean prepare(MemberPart part) {
        try {
            if (onPart.test(part)) {
                return true;
            }
            LOG.warn(
                    "application {} cannot see all partitions of tasks={} yet, and requests another rebalance",
                    applicationId,
                    part.active());
            nextRoundNanos = OptionalLong.of(clock.nanoTime() + METADATA_BACKOFF.toNanos());
        } catch (StreamsException failure) {
            end(failure);
        }
        return false;
    }

    @Override
    public boolean refused(RuntimeException cause) {
        return askHandler(new StreamsException(
                "application " + applicationId + " cannot stay in its group: " + cause.getMessage(), cause));
    }

    /** Reports a failure that no retry can fix, and ends the application whatever the handler answers. */
    public void end(RuntimeException failure) {
        if (askHandler(failure)) {
            onEnd.accept(failure);
        }
    }

    private boolean askHandler(RuntimeException failure) {
        asking = Thread.currentThread();
        try {
            return onRefusal.test(failure);
        } finally {
            asking = null;
        }
    }

    /** Returns whether the calling thread is the membership's, asking what to do: it must not wait for what it holds up. */
    public boolean isAskedByThisThread() {
        return Thread.currentThread() == asking;
    }

    @Override
    public void failed(RuntimeException cause) {
        end(new StreamsException(
                "application " + applicationId + " is no member of its group any more: " + cause.getMessage(), cause));
    }

    @Override
    public synchronized void lost() {
        LOG.warn(
                "the group of application {} has gone on without this instance: its tasks are given up", applicationId);
        generation = NONE;
        waiting = null;
        nextRoundNanos = OptionalLong.empty();
        if (holder != null) {
            holder.drop();
        }
    }

    /** Says of this instance what others have to know. Thread-safe. */
    @FunctionalInterface
    public interface Description {

        /**
         * Makes it.
         *
         * @param generation the last one in which it was told what to run; negative if there is none
         * @param held the tasks that it has
         * @param present the tasks whose state is not to be touched; it may be open, or about to be
         * @param stop why all instances are to stop; empty if they are not
         */
        MemberState of(int generation, Set<TaskId> held, Set<TaskId> present, String stop);
    }
}
