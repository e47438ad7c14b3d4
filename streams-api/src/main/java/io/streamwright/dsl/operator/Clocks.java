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
     * Opens a clock as {@link OperatorNotes#clock} does. With any other context, such as a mock, stream time is just
     * the highest timestamp observed, and the listener is never called.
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
