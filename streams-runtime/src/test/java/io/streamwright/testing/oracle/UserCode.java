package io.streamwright.testing.oracle;

import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.state.TimerStore;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** The functions that generated topologies and the batch model both apply. Values stay positive. */
final class UserCode {
    private UserCode() {}

    static boolean accepts(String key, long value) {
        return Workload.isTick(key) || value % 3 != 0;
    }

    static Long map(long value) {
        return value * 7 % 1009 + 1;
    }

    static String rekey(String key, long value) {
        return Workload.isTick(key) ? key : Workload.KEYS.get(Math.floorMod(value, Workload.KEYS.size()));
    }

    /** Gives each key a different one. */
    static String nextKey(String key) {
        return Workload.isTick(key) ? key : rekey(key, Workload.KEYS.indexOf(key) + 1L);
    }

    static Long join(Long left, Long right) {
        return ((left == null ? 0 : left) * 31 + (right == null ? 0 : right)) % 10_007 + 1;
    }

    /** Changes the aggregate in place. */
    static AtomicLong add(Object key, long value, AtomicLong sum) {
        sum.addAndGet(value);
        return sum;
    }

    static AtomicLong subtract(String key, long value, AtomicLong sum) {
        return add(key, -value, sum);
    }

    static AtomicLong merge(Object key, AtomicLong one, AtomicLong other) {
        return add(key, other.get(), one);
    }

    static Serde<AtomicLong> sums() {
        return Serdes.serdeFrom(
                (topic, sum) ->
                        ByteBuffer.allocate(Long.BYTES).putLong(sum.get()).array(),
                (topic, bytes) -> new AtomicLong(ByteBuffer.wrap(bytes).getLong()));
    }

    /** Returns a serde that never writes the same bytes twice. It also reads plain longs. */
    static Serde<Long> longsWithNonce() {
        AtomicLong nonce = new AtomicLong();
        return Serdes.serdeFrom(
                (topic, value) -> value == null
                        ? null
                        : ByteBuffer.allocate(2 * Long.BYTES)
                                .putLong(value)
                                .putLong(nonce.incrementAndGet())
                                .array(),
                (topic, bytes) -> bytes == null ? null : ByteBuffer.wrap(bytes).getLong());
    }

    static final class Forward extends ContextualFixedKeyProcessor<String, Long, Long> {
        @Override
        public void process(FixedKeyRecord<String, Long> record) {
            context().forward(record);
        }
    }

    /** Forwards each record from an event-time timer. */
    static final class Postpone extends ContextualProcessor<String, Long, String, Long> {
        private final TimerStore<String, Long> store;
        private final long delayMs;

        private Timers<String, Long> timers;

        Postpone(TimerStore<String, Long> store, long delayMs) {
            this.store = store;
            this.delayMs = delayMs;
        }

        @Override
        public void init(ProcessorContext<String, Long> context) {
            super.init(context);
            timers = context.timers(
                    store, timer -> context.forward(new Record<>(timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<String, Long> record) {
            String name = "+";
            while (timers.get(record.key(), name).isPresent()) {
                name += "+";
            }
            timers.setInEventTime(record.key(), name, record.timestamp() + delayMs, record.value());
        }
    }

    static final class Identity implements ValueTransformerWithKey<Object, Long, Long> {
        @Override
        public void init(io.streamwright.processor.ProcessorContext context) {}

        @Override
        public Long transform(Object key, Long value) {
            return value;
        }

        @Override
        public void close() {}
    }
}
