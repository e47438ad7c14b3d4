package io.streamwright.log.kafka;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.BufferExhaustedException;

/**
 * Limits the bytes or the number of unacknowledged records by blocking the sender.
 *
 * <p>Confined to the writing thread.
 */
final class SendWindow {
    /** Disables the limit on unacknowledged bytes. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final long RECORDS_WAIT_MS = 20;

    private final long limit;
    private final long maxBlockMs;
    private final boolean isStrict;
    private Future<?> endOfLastHalf = CompletableFuture.completedFuture(null);
    private long sentInThisHalf;

    private SendWindow(long limit, long maxBlockMs, boolean isStrict) {
        this.limit = limit;
        this.maxBlockMs = maxBlockMs;
        this.isStrict = isStrict;
    }

    /**
     * Returns the window of a producer whose share of the memory is too small for {@code buffer.memory}. That setting also limits the
     * size of a record, so it is never below {@code max.request.size}.
     */
    static SendWindow ofProducer(long bytes, long maxBlockMs) {
        return new SendWindow(bytes, maxBlockMs, true);
    }

    /**
     * Returns a window in which each record has size 1. The producer holds several objects for each unacknowledged one, which the garbage
     * collector must copy, and G1 answers that with a larger heap. A slow broker delays the writer by at most 20 ms for each half of the
     * window, and {@code buffer.memory} limits large records.
     */
    static SendWindow ofRecords(long records) {
        return new SendWindow(records, RECORDS_WAIT_MS, false);
    }

    /** Forgets the records of the last transaction. */
    void reset() {
        endOfLastHalf = CompletableFuture.completedFuture(null);
        sentInThisHalf = 0;
    }

    /**
     * Counts a sent record. Each time half of the window has been sent, blocks until the last record of the previous half is
     * acknowledged.
     */
    void sent(long size, Future<?> acknowledgement) {
        sentInThisHalf += size;
        if (sentInThisHalf >= limit / 2) {
            endHalf(acknowledgement);
        }
    }

    private void endHalf(Future<?> acknowledgement) {
        Future<?> awaited = endOfLastHalf;
        endOfLastHalf = acknowledgement;
        sentInThisHalf = 0;
        try {
            awaited.get(maxBlockMs, TimeUnit.MILLISECONDS);
        } catch (java.util.concurrent.TimeoutException stalled) {
            if (isStrict) {
                throw new BufferExhaustedException("the broker has not acknowledged records within max.block.ms="
                        + maxBlockMs + ", and the producer's " + limit + " bytes are used up");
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
