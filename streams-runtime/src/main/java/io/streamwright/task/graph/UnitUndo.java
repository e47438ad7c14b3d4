package io.streamwright.task.graph;

import io.streamwright.task.fault.PoisonSearch;
import io.streamwright.topology.UndoLog;
import io.streamwright.transaction.LogCallFailedException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns a task to the mark before a skipped unit of work, within the open transaction.
 *
 * <p>Times go back to their marks, and the {@link UndoLog} undoes output, store writes and cached updates. The fields of a
 * user's processor may mirror those writes, so each one that the unit has reached is recreated, as by a rewind.
 *
 * <p>Confined to the task's thread.
 */
final class UnitUndo {
    private static final Logger LOG = LoggerFactory.getLogger(UnitUndo.class);

    private final TaskContext task;
    private final List<GraphNode> reached = new ArrayList<>();

    UnitUndo(TaskContext task) {
        this.task = task;
    }

    void mark() {
        task.clocks().mark();
        task.time().markClosings();
        task.cursor().undoLog().start();
        reached.clear();
    }

    /** Notes a user's processor that gets a record of the unit. */
    void reached(GraphNode processor) {
        if (!reached.contains(processor)) {
            reached.add(processor);
        }
    }

    /** Undoes the unit, and returns false if that takes a rewind. */
    boolean resetToMark(boolean hasEffects) {
        UndoLog log = task.cursor().undoLog();
        if (hasEffects && !log.rollBack()) {
            return false;
        }
        task.clocks().resetToMark();
        task.time().resetClosingsToMark();
        return !hasEffects || reached.isEmpty() || recreateProcessors(log);
    }

    private boolean recreateProcessors(UndoLog log) {
        List<GraphNode> processors = List.copyOf(reached);
        try {
            task.cursor().withoutRecord(task.workTimeMs(), () -> {
                processors.forEach(GraphNode::close);
                if (log.rollBack()) { // they may have written while closing
                    processors.forEach(GraphNode::init);
                }
            });
        } catch (LogCallFailedException classified) {
            throw classified.thrownIn(PoisonSearch.NO_RECORD);
        } catch (Exception e) { // no record handler may get it; if it comes again, the rewind fails the task
            LOG.warn(
                    "task {} rewinds, because it cannot recreate a processor after a skip",
                    task.environment().taskId(),
                    e);
            return false;
        }
        return log.isRecording();
    }
}
