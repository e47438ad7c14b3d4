package io.streamwright.transaction;

import java.util.Optional;

/** The work of a failed transaction, which its task can repeat in smaller parts. Called on the task's thread. */
public interface FailedWork {
    /**
     * Returns the id of the only record or other unit of work that can have caused an error; empty if that is not known. The
     * id stays the same through rewinds.
     */
    Optional<Object> suspectOf(TransactionError error);

    /** Takes the next step in the search for a poison record. */
    SearchStep search(TransactionError error, Exhaustion exhaustion);

    /** Called when the transaction has timed out. Returns whether its retry will take fewer records. */
    boolean shrink();

    /** Whether the handler has run out of responses. */
    enum Exhaustion {
        NONE,
        /** Only the errors of several records, or of the log and user code together, have used them up. */
        BY_TASK,
        /** The suspect's own errors have, which permits a verdict without proof. */
        BY_SUSPECT
    }

    /** What the search for a poison record does after the abort. */
    enum SearchStep {
        /** Nothing: it can learn no more from another attempt. */
        NONE,
        /** It repeats some or all of the work. */
        REPEAT,
        /** It first needs a transaction without any work to succeed. */
        PROBE,
        /** It leaves out the poison record, which goes to the processing handler. */
        VERDICT
    }
}
