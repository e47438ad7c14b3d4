package io.streamwright.task.fault;

/** Ends work whose failure is returned to the caller of {@link RecordFaults#contain}. It passes through user code. */
final class ContainedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ContainedException(Exception failure) {
        super("the work has failed, and the task continues without it", failure, false, false);
    }
}
