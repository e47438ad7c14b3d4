package io.streamwright.dsl.operator.join;

import com.google.common.math.LongMath;
import io.streamwright.dsl.operator.Clocks;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.RecordBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The grace period of a stream-table join, for which stream records are buffered to await out-of-order table updates
 * (KIP-923).
 *
 * @param store the name of the buffer
 * @param graceMs the duration in stream time
 */
public record GracePeriod(String store, long graceMs) {

    /**
     * Opens the task's buffer of stream records that wait for the join's grace period.
     *
     * @param listener joins the records that are due; called when stream time advances without a record, or after a
     *     commit interrupted joining
     */
    <K extends @Nullable Object, V> Waiting<K, V> open(ProcessorContext<?, ?> context, Runnable listener) {
        RecordBuffer<K, V> buffer = context.getStateStore(store);
        return new Waiting<>(
                buffer,
                Clocks.open(context, store, buffer.streamTimeMs(), timeMs -> timeMs - graceMs, listener),
                graceMs);
    }

    /**
     * The stream records that one task buffers until the grace period of a stream-table join has elapsed. Confined to
     * the task's thread.
     */
    static final class Waiting<K extends @Nullable Object, V> {
        private final RecordBuffer<K, V> buffer;
        private final OperatorClock clock;
        private final long graceMs;
        /** A lower bound for the buffered timestamps. */
        private long firstMs;
        /** The last record that was removed, as long as it precedes all buffered ones. */
        private RecordBuffer.@Nullable Waited<K, V> last;

        private Waiting(RecordBuffer<K, V> buffer, OperatorClock clock, long graceMs) {
            this.clock = clock;
            this.buffer = buffer;
            this.graceMs = graceMs;
            clock.holdsResultsUntil(newestMs -> LongMath.saturatedAdd(newestMs, graceMs));
        }

        /** Returns whether the grace period for this timestamp has already elapsed. */
        boolean isOver(long timestampMs) {
            return timestampMs < dueMs();
        }

        Record<K, V> read(HeldResult removed) {
            return buffer.read(removed);
        }

        private long dueMs() {
            return clock.timeMs() - graceMs;
        }

        void add(Record<K, V> record, Optional<RecordMetadata> origin) {
            if (last != null && record.timestamp() <= last.timestamp()) {
                last = null;
            }
            buffer.put(record, origin);
            clock.observe(record.timestamp());
        }

        /** Removes and returns the oldest record whose grace period has elapsed; null if there is none, or no room for it in the transaction. */
        RecordBuffer.@Nullable Waited<K, V> next() {
            long dueMs = dueMs();
            if (dueMs < firstMs) {
                return null;
            }
            RecordBuffer.Waited<K, V> earliest = buffer.first(firstMs, last, dueMs);
            firstMs = earliest == null ? dueMs : earliest.timestamp();
            if (earliest == null || !clock.mayEmit()) {
                return null;
            }
            buffer.remove(earliest);
            last = earliest;
            return earliest;
        }
    }
}
