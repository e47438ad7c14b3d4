package io.streamwright.task.graph;

import io.streamwright.processor.api.Record;
import io.streamwright.task.fault.DeadLetterFacts;
import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.RecordSkippedException;
import io.streamwright.task.fault.Setbacks;
import io.streamwright.task.fault.Skip;
import io.streamwright.task.fault.SkipScope;
import io.streamwright.task.fault.Verdicts.Verdict;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.UndoLog;
import io.streamwright.transaction.LogCallFailedException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task's units of work: input records, results of calls, timers, and results that an operator has held back. The last
 * kind can run within another unit. A failure belongs to the innermost one.
 *
 * <p><b>Invariant: no transaction commits an effect of a unit whose skip the {@link SkipScope} covers.</b> The task
 * returns to the mark before the unit if the {@link UndoLog} has all of its effects. Otherwise it
 * rewinds, and leaves the unit out when it comes again. So an operator needs no undo of its own to be correct. {@link
 * Cursor#effects} says what counts as an effect. A result that {@linkplain Setbacks#canUndoResults never comes again} cannot be
 * left out, so only its failing step is skipped. The same holds for any unit while a rewind would lose the punctuations that
 * earlier units have scheduled.
 *
 * <p>Confined to the task's thread.
 */
public final class WorkUnits {
    private static final Logger LOG = LoggerFactory.getLogger(WorkUnits.class);

    private final TaskContext task;
    private final RecordFaults faults;
    private boolean hasWarned;

    public WorkUnits(TaskContext task, RecordFaults faults) {
        this.task = task;
        this.faults = faults;
    }

    /**
     * Runs a unit, and returns false if it was skipped whole.
     *
     * @param wantsWhole whether a skip should end the unit, and not only the failing step
     */
    public boolean run(Supplier<Object> id, EarlierEffects earlier, boolean wantsWhole, Runnable work) {
        return run(id, earlier, wantsWhole, null, work);
    }

    private boolean run(
            Supplier<Object> id,
            EarlierEffects earlier,
            boolean wantsWhole,
            @Nullable GraphNode emitter,
            Runnable work) {
        boolean isWhole = wantsWhole && task.punctuations().wouldSurviveRewind();
        long effectsBefore = task.cursor().effects();
        UserFields fields = task.cursor().userFields();
        int fieldsMark = isWhole ? fields.unitStarted() : 0;
        Runnable endRecording = isWhole ? startRecording() : null;
        try {
            List<Skip> skips = attempt(id, isWhole, work);
            if (skips.isEmpty()) {
                return true;
            }
            boolean hasEffects = task.cursor().effects() != effectsBefore;
            boolean isUndone = faults.hasEndedItsUnit(skips.getLast());
            if (isUndone) {
                undo(id, skips, earlier, hasEffects);
                fields.restore(fieldsMark);
            } else if (wantsWhole && !isWhole && faults.scope().covers(skips.getLast())) {
                warnOfPunctuations();
            }
            task.cursor().undoLog().giveUp(); // only a rewind takes the handlers' decisions back
            skips.forEach(skip -> faults.write(
                    skip, (hasEffects && !isUndone) || earlier != EarlierEffects.NONE, emissionOf(emitter, isUndone)));
            return !isUndone;
        } finally {
            if (endRecording != null) {
                endRecording.run();
                fields.unitEnded(fieldsMark);
            }
        }
    }

    /** Marks the task's times and effects, and returns the action that ends the recording. */
    private Runnable startRecording() {
        UndoLog log = task.cursor().undoLog();
        if (log.isRecording()) { // the outer unit loses its marks
            log.add(task.clocks().returnToMark());
            log.add(task.time().returnClosingsToMark());
        }
        task.clocks().mark();
        task.time().markClosings();
        return log.start();
    }

    private Optional<DeadLetterFacts.Emission> emissionOf(@Nullable GraphNode node, boolean isWhole) {
        Supplier<HeldResult> result = task.cursor().held();
        return node == null || result == null
                ? Optional.empty()
                : Optional.of(new DeadLetterFacts.Emission(node.name(), result.get(), isWhole));
    }

    private void warnOfPunctuations() {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "task {} skips only the failing step, because a rewind would lose punctuations that were scheduled"
                            + " outside init. Schedule them in init, or use timers (logged once)",
                    task.environment().taskId());
        }
    }

    private List<Skip> attempt(Supplier<Object> id, boolean isWhole, Runnable work) {
        int first = faults.unitStarted(isWhole);
        try {
            work.run();
        } catch (RecordSkippedException skipped) {
            if (skipped.needsRewind()) {
                throw skipped;
            }
        } catch (LogCallFailedException failure) {
            throw failure.thrownIn(id.get());
        } finally {
            faults.unitEnded();
        }
        List<Skip> skips = faults.takeSkips(first);
        try {
            faults.check();
        } catch (LogCallFailedException caughtByProcessor) {
            throw caughtByProcessor.thrownIn(id.get());
        }
        return skips;
    }

    private void undo(Supplier<Object> id, List<Skip> skips, EarlierEffects earlier, boolean hasEffects) {
        task.clocks().returnToMark().run(); // first, since the log has the earlier marks
        task.time().returnClosingsToMark().run();
        if (earlier == EarlierEffects.UNCOMMITTED || (!task.cursor().undoLog().rollBack() && hasEffects)) {
            task.setbacks()
                    .verdicts()
                    .add(new Verdict(id.get(), skips.getFirst().error(), skips, earlier == EarlierEffects.LASTING));
            throw faults.rewindToSkip();
        }
    }

    /** Runs a unit that an operator starts, or leaves it out if it has a verdict. Its input has been processed before. */
    void runAt(
            GraphNode node,
            Supplier<Object> ownId,
            @Nullable Record<?, ?> record,
            boolean maySkipWhole,
            Runnable work) {
        faults.check();
        // A verdict would leave it out whole, and the row's next update would retract a value that was never added.
        Supplier<Object> id =
                maySkipWhole ? ownId : faults.isInUnit() ? () -> PoisonSearch.NO_RECORD : () -> PoisonSearch.ITS_WRITER;
        Setbacks setbacks = task.setbacksIfAny();
        if (setbacks != null) {
            setbacks.search().emitting(id);
        }
        Verdict verdict = setbacks == null || setbacks.verdicts().isEmpty()
                ? null
                : setbacks.verdicts().take(id.get());
        if (verdict != null) {
            task.cursor().undoLog().giveUp();
            leaveOut(verdict, node, record, true);
            return;
        }
        int largestBefore = setbacks == null ? 0 : setbacks.largestWrite().sizeBytes();
        boolean isWhole = maySkipWhole && faults.skipsWholeRecords() && (setbacks == null || setbacks.canUndoResults());
        if (!isWhole) {
            task.cursor().undoLog().giveUp();
        }
        run(id, EarlierEffects.LASTING, isWhole, node, () -> runIn(node, record, work));
        if (setbacks != null
                && setbacks.search().isActive()
                && setbacks.largestWrite().sizeBytes() > largestBefore) {
            setbacks.largestWrite().madeIn(id.get());
        }
    }

    private void runIn(GraphNode node, @Nullable Record<?, ?> record, Runnable work) {
        node.prepareUndo(task.cursor().undoLog());
        try {
            work.run();
            node.resultFinished();
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            faults.unprocessed(task.faultContext(node), record, e);
        }
    }

    /** Writes a unit's dead letters in place of its work. The processing handler is asked now about a poison record. */
    void leaveOut(Verdict verdict, GraphNode node, @Nullable Record<?, ?> record, boolean hasEffects) {
        List<Skip> skips = verdict.skips().isEmpty()
                ? attempt(
                        verdict::unit,
                        false,
                        () -> faults.askProcessingHandler(task.faultContext(node), record, verdict.error()))
                : verdict.skips();
        skips.forEach(skip -> faults.write(skip, hasEffects, emissionOf(node, true)));
        task.setbacks().verdicts().applied(new Verdict(verdict.unit(), verdict.error(), skips, hasEffects));
    }

    /** What a unit's input has done before the unit starts. */
    public enum EarlierEffects {
        NONE,
        /** A rewind undoes them, such as the timers that a record's timestamp has fired. */
        UNCOMMITTED,
        /** They stay, such as a call, or the aggregation whose result this is. */
        LASTING
    }
}
