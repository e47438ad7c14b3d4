package io.streamwright.topology;

import java.util.ArrayList;
import java.util.List;

/**
 * The steps that undo the effects of the running unit of work, so that skipping it needs no rewind.
 *
 * <p><b>Invariant: while the log is recording, it has a step for every effect of the unit.</b> Code that has an effect either
 * adds its step or gives the log up. The steps of a unit that runs within another belong to both.
 *
 * <p>Confined to the task's thread.
 */
public final class UndoLog {
    private static final int MAX_STEPS = 4_096;

    /** The steps retain the values that a unit has overwritten. */
    private static final long MAX_RETAINED_BYTES = 4 << 20;

    private final List<Runnable> steps = new ArrayList<>();
    private final Runnable giveUp = this::giveUp;
    private long retainedBytes;
    private boolean isRecording;

    /** The number of steps before the running unit. */
    private int first;

    /** Starts to record a unit, and returns the action that ends it. */
    public Runnable start() {
        if (!isRecording) {

            retainedBytes = 0;
            first = 0;
            isRecording = true;
            return giveUp;
        }

        int outerFirst = first;
        first = steps.size();
        return () -> first = outerFirst;
    }

    public boolean isRecording() {
        return isRecording;
    }

    /** Adds the step that undoes an effect. Check {@link #isRecording} first, so that other tasks allocate nothing. */
    public void add(Runnable step) {
        if (steps.size() == MAX_STEPS) {
            giveUp();
        } else if (isRecording) {
            steps.add(step);
        }
    }

    /** Like {@link #add(Runnable)}, for a step that keeps a copy of a row. */
    public void add(Runnable step, long sizeBytes) {
        retainedBytes += sizeBytes;
        if (retainedBytes > MAX_RETAINED_BYTES) {
            giveUp();
        } else {
            add(step);
        }
    }

    /** Ends the recording. From now on, only a rewind undoes the unit's effects. */
    public void giveUp() {
        if (isRecording) {
            isRecording = false;
            steps.clear();
        }
    }

    /** Undoes the running unit's effects, newest first, and goes on recording. Returns false if the log was given up. */
    public boolean rollBack() {
        while (steps.size() > first) {
            steps.removeLast().run();
        }
        return isRecording;
    }
}
