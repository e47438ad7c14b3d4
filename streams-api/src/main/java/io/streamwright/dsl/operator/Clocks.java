package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/** Opens the {@link OperatorClock} with which an operator tracks its own stream time. */
public final class Clocks {
    private Clocks() {}

    /**
     * Opens the clock that tracks an operator's stream time. If {@code context} is not a real task's, as with a mock,
     * stream time is just the highest timestamp observed, and {@code listener} is never called.
     *
     * @param name the name of the operator's store; operators of a task that give the same name share a clock
     * @param observedMs the highest timestamp in that store
     * @param earliestResult maps a stream time to a lower bound for the timestamps of the operator's future results,
     *     or to {@link Long#MIN_VALUE} if none is known
     * @param listener emits due results when time advances without a record, or after a commit interrupted emitting
     */
    public static OperatorClock open(
            ProcessingContext context,
            String name,
            long observedMs,
            LongUnaryOperator earliestResult,
            Runnable listener) {
        return context instanceof OperatorNotes notes
                ? notes.clock(name, observedMs, earliestResult, listener)
                : new RecordClock(observedMs);
    }

    private static final class RecordClock implements OperatorClock {
        private final Map<String, Long> notes = new HashMap<>();
        private long timeMs;

        RecordClock(long timeMs) {
            this.timeMs = timeMs;
        }

        @Override
        public long timeMs() {
            return timeMs;
        }

        @Override
        public long observe(long timestamp) {
            timeMs = Math.max(timeMs, timestamp);
            return timeMs;
        }

        @Override
        public boolean mayEmit() {
            return true;
        }

        @Override
        public long note(String key) {
            return notes.getOrDefault(key, NONE);
        }

        @Override
        public void setNote(String key, long value) {
            notes.put(key, value);
        }
    }
}
