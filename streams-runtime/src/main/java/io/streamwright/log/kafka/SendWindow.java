package io.streamwright.log.kafka;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.BufferExhaustedException;

/**
 * Limits the bytes of unacknowledged records by blocking the sender.
 *
 * <p>Confined to the writing thread.
 */
final class SendWindow {
    /** Disables the limit on unacknowledged bytes. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final long PARTITION_WAIT_MS = 10;

    private final long windowBytes;
    private final long maxBlockMs;
    private final boolean isStrict;
    private Future<?> endOfLastHalf = CompletableFuture.completedFuture(null);
    private long bytesInThisHalf;

    private SendWindow(long windowBytes, long maxBlockMs, boolean isStrict) {
        this.windowBytes = windowBytes;
        this.maxBlockMs = maxBlockMs;
        this.isStrict = isStrict;
    }

    /**
     * Returns the window of a producer whose share of the memory is too small for {@code buffer.memory}. That setting also limits the
     * size of a record, so it is never below {@code max.request.size}.
     */
    static SendWindow ofProducer(long windowBytes, long maxBlockMs) {
        return new SendWindow(windowBytes, maxBlockMs, true);
    }

    /**
     * Returns a window that keeps a writer from getting far ahead of one partition. The producer cannot send more batches anyway, and
     * holds several objects for each waiting record, which make the heap grow. A slow partition delays the writer only briefly.
     */
    static SendWindow ofPartition(long windowBytes) {
        return new SendWindow(windowBytes, PARTITION_WAIT_MS, false);
    }

    /** Forgets the records of the last transaction. */
    void reset() {
        endOfLastHalf = CompletableFuture.completedFuture(null);
        bytesInThisHalf = 0;
    }

    /**
     * Counts a sent record. Each time half of the window has been sent, blocks until the last record of the previous half is
     * acknowledged.
     */
    void sent(long bytes, Future<?> acknowledgement) {
        bytesInThisHalf += bytes;
        if (bytesInThisHalf >= windowBytes / 2) {
            endHalf(acknowledgement);
        }
    }

    private void endHalf(Future<?> acknowledgement) {
        Future<?> awaited = endOfLastHalf;
        endOfLastHalf = acknowledgement;
        bytesInThisHalf = 0;
        try {
            awaited.get(maxBlockMs, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException stalled) {
            if (isStrict) {
                throw new BufferExhaustedException("the broker has not acknowledged records within max.block.ms="
                        + maxBlockMs + ", and the producer's " + windowBytes + " bytes are used up");
            }
        } catch (ExecutionException failure) {
            if (isStrict) { // otherwise it is left to the record's callback
                throw KafkaFailures.of(failure);
            }
        } catch (InterruptedException failure) {
            throw KafkaFailures.of(failure);
        }
    }
}
