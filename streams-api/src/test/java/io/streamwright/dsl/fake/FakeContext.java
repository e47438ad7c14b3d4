package io.streamwright.dsl.fake;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.TransactionId;
import io.streamwright.processor.api.FixedKeyProcessorContext;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.topology.DropReason;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.OperatorWork;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** A processor context that captures forwarded records or hands them to the test. */
public final class FakeContext<K, V> implements ProcessorContext<K, V>, FixedKeyProcessorContext<K, V>, OperatorNotes {

    /** Receives forwarded records; the child is null for a record sent to all children. */
    public interface Forwarding<K, V> {
        void forward(Record<? extends K, ? extends V> record, String child);
    }

    private final Map<String, Object> configs = new HashMap<>();
    private final Map<String, StateStore> stores = new HashMap<>();
    private final List<Record<? extends K, ? extends V>> forwarded = new ArrayList<>();
    private final List<String> children = new ArrayList<>();
    private final Map<String, OperatorClock> clocks = new HashMap<>();
    private final Map<String, Long> closings = new HashMap<>();
    private Forwarding<K, V> forwarding = (record, child) -> {};
    private Optional<RecordMetadata> origin = Optional.empty();

    public FakeContext<K, V> config(String name, Object value) {
        configs.put(name, value);
        return this;
    }

    @Override
    public OperatorWork.Host host() {
        throw new UnsupportedOperationException("calls and timers need a task");
    }

    public FakeContext<K, V> store(StateStore store) {
        stores.put(store.name(), store);
        return this;
    }

    public FakeContext<K, V> origin(String topic, int partition, long offset) {
        origin = Optional.of(new Origin(topic, partition, offset));
        return this;
    }

    public FakeContext<K, V> forwardingTo(Forwarding<K, V> target) {
        forwarding = target;
        return this;
    }

    /** Returns what was forwarded since the last call. */
    public List<Record<? extends K, ? extends V>> takeForwarded() {
        List<Record<? extends K, ? extends V>> result = List.copyOf(forwarded);
        forwarded.clear();
        return result;
    }

    /** Returns the child of each record forwarded to one child. */
    public List<String> children() {
        return children;
    }

    @Override
    public <K2 extends K, V2 extends V> void forward(Record<K2, V2> record) {
        forwarded.add(record);
        forwarding.forward(record, null);
    }

    @Override
    public <K2 extends K, V2 extends V> void forward(Record<K2, V2> record, String childName) {
        forwarded.add(record);
        children.add(childName);
        forwarding.forward(record, childName);
    }

    @Override
    public <K2 extends K, V2 extends V> void forward(FixedKeyRecord<K2, V2> record) {
        forward(free(record));
    }

    @Override
    public <K2 extends K, V2 extends V> void forward(FixedKeyRecord<K2, V2> record, String childName) {
        forward(free(record), childName);
    }

    private static <K2, V2> Record<K2, V2> free(FixedKeyRecord<K2, V2> record) {
        return new Record<>(record.key(), record.value(), record.timestamp(), record.headers());
    }

    @Override
    public String applicationId() {
        return "app";
    }

    @Override
    public TaskId taskId() {
        return new TaskId(0, 0);
    }

    @Override
    public TransactionId transactionId() {
        return new TransactionId(taskId(), Map.of(new TopicPartition("in", 0), 0L));
    }

    @Override
    public Optional<RecordMetadata> recordMetadata() {
        return origin;
    }

    @Override
    public Serde<?> keySerde() {
        return Serdes.String();
    }

    @Override
    public Serde<?> valueSerde() {
        return Serdes.String();
    }

    @Override
    public StreamsMetrics metrics() {
        throw new UnsupportedOperationException("no operator measures anything");
    }

    @Override
    public File stateDir() {
        throw new UnsupportedOperationException("state directory");
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // as in the interface
    public <S extends StateStore> S getStateStore(String name) {
        return (S) stores.get(name);
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        throw new UnsupportedOperationException("punctuation");
    }

    @Override
    public Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator callback) {
        throw new UnsupportedOperationException("punctuation");
    }

    @Override
    public void commit() {}

    @Override
    public Map<String, Object> appConfigs() {
        return configs;
    }

    @Override
    public Map<String, Object> appConfigsWithPrefix(String prefix) {
        return Map.of();
    }

    @Override
    public long currentSystemTimeMs() {
        return 0;
    }

    @Override
    public long currentStreamTimeMs() {
        return 0;
    }

    @Override
    @SuppressWarnings("unchecked") // operators forward the types of their context
    public <K2, V2> void forward(Record<K2, V2> record, Optional<RecordMetadata> recordOrigin) {
        forward((Record<K, V>) record);
    }

    @Override
    public void countCachedUpdate() {}

    @Override
    public long dropped(DropReason reason, String detail) {
        return 1;
    }

    @Override
    public void withOrigin(Optional<RecordMetadata> recordOrigin, long timestamp, Runnable work) {
        work.run();
    }

    @Override
    public OperatorClock clock(String name, long observedMs, LongUnaryOperator earliestResult, Runnable listener) {
        return clocks.computeIfAbsent(name, any -> new RecordClock(observedMs));
    }

    @Override
    public long timeMs(String clock) {
        return clocks.containsKey(clock) ? clocks.get(clock).timeMs() : OperatorClock.NONE;
    }

    @Override
    public long inOrderTimeMs() {
        return currentStreamTimeMs();
    }

    @Override
    public <T> FormerProgress<T> formerProgress(String store, String name) {
        return FormerProgress.none();
    }

    @Override
    public long closedMs(String store) {
        return closings.getOrDefault(store, NONE_CLOSED_MS);
    }

    @Override
    public void closed(String store, long closeMs) {
        closings.put(store, closeMs);
    }

    @Override
    public void logEmission(String store, Map<String, Long> progress) {}

    @Override
    public long loggedEmission(String store, String name) {
        return OperatorClock.NONE; // operators are never recreated here
    }

    @Override
    public boolean afterForward(List<String> ancestors, Record<?, ?> record) {
        return false;
    }

    @Override
    public boolean sharesStore(String name) {
        return true; // tests read the stores between records
    }

    @Override
    public StateStore taskStore(String name) {
        return stores.get(name);
    }

    /** Follows the highest timestamp, and never pauses an emission. */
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

    private record Origin(String topic, int partition, long offset) implements RecordMetadata {}
}
