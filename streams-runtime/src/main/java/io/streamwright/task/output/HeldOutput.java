package io.streamwright.task.output;

import io.streamwright.task.rollback.TransactionalState;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Output of a transaction that cannot reach the log yet, because the previous transaction is still committing, or
 * because the first write would start the transaction timeout too early.
 *
 * <p>Each entry is a whole send, including the handling of a rejection. A held record that turns out to be too large
 * therefore reaches the production exception handler just as one that was sent at once.
 *
 * <p>Confined to the task's thread.
 */
public final class HeldOutput implements TransactionalState {
    private final ArrayDeque<Runnable> sends = new ArrayDeque<>();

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
     * Queues an action that sends one output record when the buffered output is released.
     *
     * @param send must not share arrays with user code, which may reuse them; use {@link #copy(byte[])}
     * @param retainedBytes the estimated heap size that {@code send} keeps alive
     */
    public void add(Runnable send, long retainedBytes) {
        sends.add(send);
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
    public void release() {
        holding = false;
        bytes = 0;
        for (Runnable send = sends.poll(); send != null; send = sends.poll()) {
            send.run();
        }
    }

    public void discard() {
        holding = false;
        bytes = 0;
        sends.clear();
    }

    /** Holds the next transaction's output while the sealed one commits. */
    @Override
    public void sealed() {
        hold();
    }

    @Override
    public void rewound() {
        discard();
    }

    /** Copies a key or value, because a serializer or processor may reuse its array for the next record. */
    public static byte @Nullable [] copy(byte @Nullable [] data) {
        return data == null ? null : data.clone();
    }

    /** Copies headers with their values. */
    public static Header[] copy(Header[] headers) {
        if (headers.length == 0) {
            return headers;
        }
        Header[] copies = new Header[headers.length];
        Arrays.setAll(copies, index -> new RecordHeader(headers[index].key(), copy(headers[index].value())));
        return copies;
    }
}
