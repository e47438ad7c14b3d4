package io.streamwright.task.output;

import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/**
 * Output of a transaction that cannot reach the log yet, because the previous transaction is still committing, or
 * because the first write would start the transaction timeout too early.
 *
 * <p>Each record keeps its origin. A held record that turns out to be too large therefore reaches the production
 * exception handler just as one that was sent at once.
 *
 * <p>Confined to the task's thread.
 *
 * @param <O> the origin of a record
 */
public final class HeldOutput<O> implements TransactionalState {
    private final ArrayDeque<OutputRecord<O>> records = new ArrayDeque<>();

    private boolean holding;
    private long bytes;

    /** Holds output from now until {@link #release} or {@link #discard}. */
    public void hold() {
        holding = true;
    }

    public boolean isHolding() {
        return holding;
    }

    /**
     * Holds a copy of a record, because a serializer or processor may reuse its arrays for the next one.
     *
     * @param retainedBytes the estimated heap size of the record and its origin
     */
    public void add(OutputRecord<O> record, long retainedBytes) {
        records.add(record.copy());
        bytes += retainedBytes;
    }

    /** Returns the estimated heap size of the held records. */
    public long bytes() {
        return bytes;
    }

    /**
     * Stops buffering and sends the buffered output records in order. If a send throws, the transaction must be
     * aborted.
     */
    public void release(Consumer<OutputRecord<O>> send) {
        holding = false;
        bytes = 0;
        for (OutputRecord<O> record = records.poll(); record != null; record = records.poll()) {
            send.accept(record);
        }
    }

    public void discard() {
        holding = false;
        bytes = 0;
        records.clear();
    }

    @Override
    public void rewound() {
        discard();
    }
}
