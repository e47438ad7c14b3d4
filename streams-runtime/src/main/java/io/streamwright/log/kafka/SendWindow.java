package io.streamwright.log.kafka;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.BufferExhaustedException;

/**
 * Limits the bytes of a producer's unacknowledged records by blocking the sender. It is used where the limit is too
 * small for {@code buffer.memory}: that setting also limits the size of a record, so it is never below {@code
 * max.request.size}.
 *
 * <p>Confined to the writing thread.
 */
final class SendWindow {
    /** Disables the limit on unacknowledged bytes, for a producer whose {@code buffer.memory} already bounds them. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private final long windowBytes;
    private final long maxBlockMs;
    private Future<?> endOfLastHalf = CompletableFuture.completedFuture(null);
    private long bytesInThisHalf;

    SendWindow(long windowBytes, long maxBlockMs) {
        this.windowBytes = windowBytes;
        this.maxBlockMs = maxBlockMs;
    }

    /** Forgets the records of the last transaction. */
    void reset() {
        endOfLastHalf = CompletableFuture.completedFuture(null);
        bytesInThisHalf = 0;
    }

    /**
     * Counts a sent record towards the limit on unacknowledged bytes. Each time half that limit has been sent, blocks
     * until the last record of the previous half is acknowledged.
     */
    void sent(long bytes, Future<?> acknowledgement) {
        bytesInThisHalf += bytes;
        if (bytesInThisHalf < windowBytes / 2) {
            return;
        }
        try {
            endOfLastHalf.get(maxBlockMs, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException stalled) {
            throw new BufferExhaustedException("the broker has not acknowledged records within max.block.ms="
                    + maxBlockMs + ", and the producer's " + windowBytes + " bytes are used up");
        } catch (ExecutionException | InterruptedException failure) {
            throw KafkaFailures.of(failure);
        }
        endOfLastHalf = acknowledgement;
        bytesInThisHalf = 0;
    }
}
