package io.streamwright.log.embedded.execution;

import org.apache.kafka.common.KafkaException;

/** A client request to the log's loop. Immutable except for its response future, which the loop completes. */
public interface LogRequest {
    /** The nominal size of a request without records, for the byte limit of the request queue. */
    int SMALL_BYTES = 256;

    /** Executes the request and queues its response in the current iteration. Called by the loop, in arrival order. */
    void execute(ProtocolExecutor log);

    /**
     * Fails the request, which may or may not have taken effect. Called by the loop, or by the sender once the loop has
     * stopped.
     */
    void fail(KafkaException failure);

    /** Returns how many bytes of memory this request takes while it is queued. */
    default int sizeBytes() {
        return SMALL_BYTES;
    }
}
