package io.streamwright.task.graph;

import com.google.common.collect.Lists;
import io.streamwright.processor.TaskId;
import io.streamwright.topology.UndoLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fields of the processors and transformers that a task's running units have called.
 *
 * <p><b>Rule: a whole skip without a rewind restores those fields, or warns that it cannot.</b> Fields alone never make a rejection rewind.
 * That would cost each processor that validates first what its committed records have left there.
 *
 * <p>Confined to the task's thread.
 */
final class UserFields {
    private static final Logger LOG = LoggerFactory.getLogger(UserFields.class);

    private final TaskId task;
    private final UndoLog undo;
    private final List<Runnable> steps = new ArrayList<>();
    private final Set<String> warnedNodes = new HashSet<>();
    private int runningUnits;
    private long startedUnits;

    UserFields(TaskId task, UndoLog undo) {
        this.task = task;
        this.undo = undo;
    }

    /** Begins a unit that may be skipped whole, and returns its mark. */
    int unitStarted() {
        runningUnits++;
        startedUnits++;
        return steps.size();
    }

    void restore(int mark) {
        Lists.reverse(steps.subList(mark, steps.size())).forEach(Runnable::run);
    }

    /** The steps of an inner unit stay while the outer one can be undone without a rewind. */
    void unitEnded(int mark) {
        runningUnits--;
        while (steps.size() > mark && !undo.isRecording()) {
            steps.removeLast();
        }
    }

    /**
     * Returns the step that must precede each call of an initialized object.
     *
     * @param mirrorsStores whether its {@code init} has read a store. It keeps that somewhere, perhaps in another class
     */
    Runnable watch(String node, Object code, boolean mirrorsStores) {
        var fields = new ProcessorFields(code);
        return new Runnable() {
            private long savedInUnit;

            @Override
            public void run() {
                if (runningUnits > 0 && savedInUnit != startedUnits) {
                    savedInUnit = startedUnits;
                    save(node, fields, mirrorsStores);
                }
            }
        };
    }

    private void save(String node, ProcessorFields fields, boolean mirrorsStores) {
        Runnable restore = fields.save();
        if (restore != null) {
            steps.add(restore);
        }
        if (restore == null || mirrorsStores) {
            undo.giveUp();
            steps.add(() -> warn(
                    node,
                    restore == null
                            ? "its " + fields.uncovered().orElse("fields")
                            : "any copy in another class of what init has read from its stores"));
        }
    }

    private void warn(String node, String place) {
        if (warnedNodes.add(node)) {
            LOG.warn(
                    "task {} has skipped a record, but cannot undo what {} may have changed in {}."
                            + " Validate records before changing fields, or keep that state in a store (logged once)",
                    task,
                    node,
                    place);
        }
    }
}
