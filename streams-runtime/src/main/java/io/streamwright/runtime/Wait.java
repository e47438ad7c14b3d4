package io.streamwright.runtime;

/**
 * The reason why a task produces no more output than it does.
 *
 * @param sentence names the partition, operator, store or transaction concerned. It is for people, and its wording may
 *     change. It can quote an exception's message.
 */
public record Wait(Kind kind, String sentence) {

    /** The causes of a wait. Later versions may add some. */
    public enum Kind {
        /** The task is processing records. */
        NOTHING,
        /** All input is processed. */
        INPUT,
        /** Results are held back until newer records advance stream time. */
        STREAM_TIME,
        /** An upstream task has unread input, or is silent and holds the watermark back. */
        UPSTREAM,
        /** Not reported: no task pauses for being ahead of others in event time. */
        THROTTLED,
        /** Queued records wait for an empty input partition; see {@code max.task.idle.ms}. */
        EMPTY_PARTITION,
        /** An open transaction of another producer hides input or changelog records. */
        OPEN_TRANSACTION,
        /** The task's stores are being restored. */
        RESTORE,
        /** The task continues when the global stores have recovered from a failure. */
        GLOBAL_RESTORE,
        /** A broker does not respond, or a partition has no leader. */
        BROKER,
        /** The task is opening its transactional id, or its commit or abort takes long. */
        TRANSACTION,
        /** An operator of this task takes long for its records. */
        PROCESSOR,
        /** The task's thread is occupied with another task. */
        THREAD,
        /** The task will try again after an error. */
        BACKOFF,
        /** A write waits for space on the disk. */
        DISK,
        /** The application is paused. */
        PAUSED,
        /** The task is assigned but not open yet, or is moving to another thread or instance. */
        REBALANCE,
        /** The task has failed or is closed. */
        STOPPED,
        /** Stream records wait for the rows of a table that they are joined with. */
        TABLE,
        /** An asynchronous operator waits for a slow or failing call, or has reached its limits. */
        CALL,
        /** All input is processed, and a processor has a timer. */
        TIMER,
        /** A transactional sink, such as a database, is slow to open or to commit. */
        SINK,
        /** The task has had work and no commit for too long, and the cause is not known. */
        UNKNOWN,
        /** The task sends the rows of its tables to new operators, or applies forwarded edits, before it takes input. */
        FILL,
        /** The application is drained, and reads no input until it is resumed. */
        DRAINED,
        /** A switch has retired the application, or a shadow's original, so it never reads input again. */
        RETIRED
    }

    @Override
    public String toString() {
        return sentence;
    }
}
