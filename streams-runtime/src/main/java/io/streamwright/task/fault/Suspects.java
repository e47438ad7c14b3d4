package io.streamwright.task.fault;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.loop.Clock;
import io.streamwright.topology.Suspicion;
import io.streamwright.transaction.LogCallFailedException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the controls for the {@link Suspicion}s of a task's serdes and processors. A control is other work of the same kind that the
 * failing node has finished since the suspect's last failure.
 *
 * <p>The task rewinds after each failure, so the suspect keeps later records from running. Once it is overdue, the task therefore makes a
 * <em>trial</em>: it passes over that failure and any further ones, until it has a control or no more input at hand.
 * <b>Invariant: a trial reaches no handler, and ends with a rewind before the task's turn does.</b>
 *
 * <p>The records that a rewind repeats have filled their caches before the outage. So they are controls only if a trial meets no other suspect.
 *
 * <p>Confined to the task's thread.
 */
public final class Suspects {
    private static final int MAX_SUSPECTS = 1_024;

    /** A suspect that has not failed for this long has probably passed. */
    private static final long EXPIRY_NANOS = TimeUnit.MINUTES.toNanos(5);

    // In an outage, each failure may take as long as a connection timeout. A trial ends when it exceeds both of these.
    private static final int TRIAL_FAILURES = 10;
    private static final long TRIAL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Nodes nodes;
    private final Runnable requestCommit;
    private final Clock clock;

    /** The one that has failed last comes last. */
    private final SequencedMap<Object, Suspect> suspects = new LinkedHashMap<>();

    /** For each node, how many of the records that it has received have failed there. */
    private final Multiset<String> failedRecords = HashMultiset.create();

    private @Nullable Trial trial;

    public Suspects(Nodes nodes, Runnable requestCommit, Clock clock) {
        this.nodes = nodes;
        this.requestCommit = requestCommit;
        this.clock = clock;
    }

    /** Returns the exception with which a task rewinds and tries again. */
    static LogCallFailedException retriable(FaultContext at, Exception error) {
        return LogCallFailedException.fromUserCode(new ProducerRetriableTransactionException(
                "user code cannot reach a service (" + error + "), " + at.describe(), error));
    }

    /** Notes that a record which a node has received is no control, whatever its error is. */
    void recordFailedAt(String node) {
        failedRecords.add(node);
    }

    /** Notes a failure of the network. Returns true if the task must rewind, and false if the suspect is at fault or a trial runs. */
    boolean failed(FaultContext at, Control control, Exception error) {
        long nowNanos = clock.nanoTime();
        // The value and timestamp of a result may differ after each rewind.
        Object id = Arrays.asList(
                at.processorNodeId(),
                control,
                at.isDerived()
                        ? Arrays.hashCode(at.sourceRawKey())
                        : List.of(String.valueOf(at.source()), at.offset()));
        long passed = passed(at.processorNodeId(), control);
        Suspect suspect = suspects.remove(id);
        if (suspect == null || nowNanos - suspect.failedNanos > EXPIRY_NANOS) {
            suspect = new Suspect(new Suspicion(nowNanos), at.processorNodeId(), control);
            suspect.passed = passed;
        } else if (!suspect.isAtFault) {
            suspect.isAtFault = suspect.suspicion.failedAgain(nowNanos, suspect.hasControl);
        }
        suspect.hasControl = false;
        suspect.followsOthers = passed > suspect.passed;
        suspect.failedNanos = nowNanos;
        suspect.passed = passed;
        suspects.putLast(id, suspect);
        if (suspects.size() > MAX_SUSPECTS) {
            suspects.pollFirstEntry();
        }
        if (trial == null && suspect.isAtFault) {
            suspect.isDecided = true;
            requestCommit.run(); // or the next suspect would rewind past this one
            return false;
        }
        if (trial == null && suspect.suspicion.isOverdue(nowNanos)) {
            trial = new Trial(suspect, retriable(at, error), nowNanos);
        }
        if (trial != null) {
            trial.met.add(suspect);
        }
        return trial == null;
    }

    private long passed(String node, Control control) {
        return nodes.count(node, control) - (control == Control.RESULT ? 0 : failedRecords.count(node));
    }

    boolean isInTrial() {
        return trial != null;
    }

    /** Counts a failure of any kind, and returns whether a trial runs and should go on. */
    boolean passOver() {
        return trial != null
                && (++trial.failures <= TRIAL_FAILURES || clock.nanoTime() - trial.startNanos < TRIAL_NANOS);
    }

    /** Returns whether a trial runs and has found a control. Call it between units of work. */
    boolean hasControlPassed() {
        return trial != null && isOvertaken(trial.suspect);
    }

    private boolean isOvertaken(Suspect suspect) {
        return passed(suspect.node, suspect.control) > suspect.passed;
    }

    /** Returns the exception that ends the trial; null if none runs. */
    @Nullable
    LogCallFailedException endOfTrial() {
        return trial == null ? null : trial.end;
    }

    /** Forgets the suspects that have reached a handler. If the commit fails, they start over. */
    void sealed() {
        if (!suspects.isEmpty()) {
            long nowNanos = clock.nanoTime();
            suspects.values().removeIf(suspect -> suspect.isDecided || nowNanos - suspect.failedNanos > EXPIRY_NANOS);
        }
    }

    void rewound() {
        if (trial != null) {
            for (Suspect suspect : trial.met) {
                suspect.hasControl = isOvertaken(suspect) || (suspect.followsOthers && trial.met.size() == 1);
            }
        }
        trial = null;
    }

    /** The work that can stand for a suspect. A missing key or value does not reach its serde. */
    public enum Control {
        /** A record with a value. */
        RECORD,
        /** A record with a key and a value. */
        KEYED_RECORD,
        /** A timer, or a result that the node has held back. */
        RESULT;

        static Control ofRecord(@Nullable Object key) {
            return key == null ? RECORD : KEYED_RECORD;
        }
    }

    /** The counters of a task's nodes. */
    @FunctionalInterface
    public interface Nodes {
        /** Returns how many such records a node has received, or how many results it has finished. */
        long count(String node, Control control);
    }

    private static final class Suspect {
        final Suspicion suspicion;
        final String node;
        final Control control;
        long failedNanos;

        /** How many controls had passed its node at its last failure. */
        long passed;

        /** Whether others had passed between its last two failures. */
        boolean followsOthers;

        /** Whether a trial has found a control since its last failure. */
        boolean hasControl;

        boolean isAtFault;
        boolean isDecided;

        Suspect(Suspicion suspicion, String node, Control control) {
            this.suspicion = suspicion;
            this.node = node;
            this.control = control;
        }
    }

    private static final class Trial {
        final Suspect suspect;
        final LogCallFailedException end;
        final long startNanos;
        final Set<Suspect> met = new HashSet<>();
        int failures;

        Trial(Suspect suspect, LogCallFailedException end, long startNanos) {
            this.suspect = suspect;
            this.end = end;
            this.startNanos = startNanos;
        }
    }
}
