package io.streamwright.task.fault;

/** Ends the work on a record that is skipped whole. It passes through user code, which cannot stop the skip by catching it. */
public final class RecordSkippedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean needsRewind;

    RecordSkippedException(boolean needsRewind) {
        super("an exception handler has skipped the record; see errors.skip.scope", null, false, false);
        this.needsRewind = needsRewind;
    }

    /** Returns whether it ends the whole transaction, because the record has had effects. */
    public boolean needsRewind() {
        return needsRewind;
    }
}
