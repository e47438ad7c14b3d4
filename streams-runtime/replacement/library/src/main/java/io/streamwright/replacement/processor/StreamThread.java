package io.streamwright.replacement.processor;

/** Holds the names that health checks compare with {@code ThreadMetadata.threadState()}. */
public final class StreamThread {
    private StreamThread() {}

    /** The states of a stream thread. Workers report only {@link #STARTING} and {@link #RUNNING}. */
    public enum State {
        CREATED,
        STARTING,
        PARTITIONS_REVOKED,
        PARTITIONS_ASSIGNED,
        RUNNING,
        PENDING_SHUTDOWN,
        DEAD;

        /** Returns whether the thread has started and is not stopping. */
        public boolean isAlive() {
            return this != CREATED && this != PENDING_SHUTDOWN && this != DEAD;
        }
    }
}
