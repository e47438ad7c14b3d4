package io.streamwright.task.fault;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The units of work that a task leaves out when they come again after a rewind, by their ids.
 *
 * <p><b>Invariant: a dead letter is written only by the transaction that leaves its unit out.</b> Nothing else rests on a
 * verdict. If one is forgotten, as in a crash, its unit runs and fails again.
 *
 * <p>Confined to the task's thread.
 */
public final class Verdicts implements TransactionalState {
    // A unit may never come again, as when a cache has merged it with a later update. So verdicts expire.
    private static final int MAX_COMMITS = 10_000;
    private static final int MAX_KEPT_AT_COMMIT = 256;

    /** Oldest first. Equal results share an id, and have a verdict each. */
    private final ListMultimap<Object, Verdict> waiting = LinkedListMultimap.create();

    private final List<Verdict> applied = new ArrayList<>();
    private List<Verdict> committing = List.of();
    private int commitsSinceVerdict;
    private long leftOutInputs;

    /** Returns the id of an input record. */
    public static Object idOf(TopicPartition partition, long offset) {
        return new InputId(partition, offset);
    }

    /** Returns the part of a unit's id that every repetition has, even if its value is not deterministic. */
    static Object stableId(Object unit) {
        return unit instanceof ResultId result ? result.withoutValue : unit;
    }

    /** Returns whether the open or the committing transaction has left out this unit. */
    boolean hasLeftOut(Object unit) {
        return Stream.concat(committing.stream(), applied.stream()).anyMatch(verdict -> verdict.unit.equals(unit));
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Adds a verdict, unless one waits for that unit. Returns whether it did. */
    public boolean add(Verdict verdict) {
        commitsSinceVerdict = 0;
        if (waiting.containsKey(keyOf(verdict.unit))) {
            return false;
        }
        if (verdict.unit instanceof ResultId failed
                && waiting.values()
                        .removeIf(earlier -> earlier.unit instanceof ResultId missed
                                && missed.withoutValue.equals(failed.withoutValue))) {
            return add(new Verdict(failed.withoutValue, verdict.error, verdict.skips, verdict.hasEffects));
        }
        return waiting.put(keyOf(verdict.unit), verdict);
    }

    private static Object keyOf(Object unit) {
        return unit instanceof ResultId result ? result.withValue : unit;
    }

    /** Removes and returns the verdict on a unit; null if the unit may run. */
    public @Nullable Verdict take(Object unit) {
        if (unit instanceof ResultId result) {
            return take(waiting.containsKey(result.withValue) ? result.withValue : result.withoutValue);
        }
        return waiting.containsKey(unit) ? waiting.get(unit).remove(0) : null;
    }

    /** Notes that the open transaction has left a unit out. After a rewind, the verdict waits again. */
    public void applied(Verdict verdict) {
        applied.add(verdict);
        if (verdict.unit instanceof InputId) {
            leftOutInputs++;
        }
    }

    /** Returns how many input records the open transaction has left out. */
    public long leftOutInputs() {
        return leftOutInputs;
    }

    /** Returns how many units the open transaction has left out. */
    public int appliedCount() {
        return applied.size();
    }

    @Override
    public void sealed() {
        committing = List.copyOf(applied);
        applied.clear();
        leftOutInputs = 0;
    }

    @Override
    public void committed() {
        committing = List.of();
        int kept = ++commitsSinceVerdict < MAX_COMMITS ? MAX_KEPT_AT_COMMIT : 0;
        while (waiting.size() > kept) {
            take(waiting.keySet().iterator().next());
        }
    }

    @Override
    public void rewound() {
        applied.addAll(0, committing);
        applied.forEach(verdict -> waiting.put(keyOf(verdict.unit), verdict));
        applied.clear();
        leftOutInputs = 0;
        committing = List.of();
    }

    private record InputId(TopicPartition partition, long offset) {}

    /**
     * Identifies a derived result. Its value tells it from its other versions, which may be good. If it fails again with
     * another value while its verdict waits, the value is not deterministic, and {@code withoutValue} applies from then on.
     */
    public record ResultId(Object withValue, Object withoutValue) {}

    /**
     * Why a unit is left out.
     *
     * @param skips the handlers' decisions; empty for a poison record, about which the processing handler is still to be asked
     * @param hasEffects whether work for the unit was committed before it failed
     */
    public record Verdict(Object unit, Exception error, List<Skip> skips, boolean hasEffects) {}
}
