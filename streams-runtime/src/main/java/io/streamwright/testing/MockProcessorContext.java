package io.streamwright.testing;

import io.streamwright.KeyValue;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.TransactionId;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A context for unit testing a processor without a topology. It captures forwarded records, scheduled punctuators and
 * commit requests. Not thread-safe.
 *
 * <p>Initialize each store that the processor needs:
 *
 * <pre>{@code
 * store.init(context.getStateStoreContext(), store);
 * }</pre>
 *
 * @param <KForward> the type of forwarded keys
 * @param <VForward> the type of forwarded values
 */
public class MockProcessorContext<KForward, VForward> extends MockContext
        implements ProcessorContext<KForward, VForward> {
    private final List<CapturedForward<? extends KForward, ? extends VForward>> forwarded = new ArrayList<>();
    private final List<CapturedPunctuator> punctuators = new ArrayList<>();

    /** Creates a context for task {@code 0_0} with the default configuration. */
    public MockProcessorContext() {
        this(new Properties());
    }

    /** Creates a context for task {@code 0_0}. */
    public MockProcessorContext(Properties config) {
        this(config, new TaskId(0, 0), null);
    }

    /**
     * Creates a context for the given task.
     *
     * @param config the application configuration; {@code application.id} and {@code bootstrap.servers} are optional
     * @param stateDir the directory for persistent stores, which the caller cleans up; null if there are none
     */
    public MockProcessorContext(Properties config, TaskId taskId, @Nullable File stateDir) {
        super(config, taskId, stateDir);
    }

    /**
     * Returns the id of a transaction that starts at the record given to {@link #setRecordMetadata}.
     *
     * @throws IllegalStateException if no record metadata was set
     */
    @Override
    public TransactionId transactionId() {
        RecordMetadata first = recordMetadata()
                .orElseThrow(() -> new IllegalStateException(
                        "the transaction's first record must be set before use via setRecordMetadata()."));
        return new TransactionId(
                taskId(), Map.of(new TopicPartition(first.topic(), first.partition()), first.offset()));
    }

    @Override
    public Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback) {
        return schedule(new CapturedPunctuator(null, interval, type, callback));
    }

    @Override
    public Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator callback) {
        return schedule(new CapturedPunctuator(startTime, interval, type, callback));
    }

    private Cancellable schedule(CapturedPunctuator captured) {

        punctuators.add(captured);
        return captured::cancel;
    }

    @Override
    public <K extends KForward, V extends VForward> void forward(Record<K, V> record) {
        forwarded.add(new CapturedForward<>(record));
    }

    @Override
    public <K extends KForward, V extends VForward> void forward(Record<K, V> record, String childName) {
        forwarded.add(new CapturedForward<>(record, Optional.ofNullable(childName)));
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"}) // the old forward methods are untyped
    protected void capture(@Nullable Object key, @Nullable Object value, long timestampMs, @Nullable String childName) {
        var record = new Record<>((KForward) key, (VForward) value, Math.max(0, timestampMs), headers());
        forwarded.add(new CapturedForward<>(record, Optional.ofNullable(childName)));
    }

    /** Returns the records forwarded since the last {@link #resetForwards}, in order. */
    public List<CapturedForward<? extends KForward, ? extends VForward>> forwarded() {
        return new ArrayList<>(forwarded);
    }

    /** Returns the records forwarded to the named child, including those forwarded to all children. */
    public List<CapturedForward<? extends KForward, ? extends VForward>> forwarded(String childName) {
        List<CapturedForward<? extends KForward, ? extends VForward>> received = new ArrayList<>(forwarded);
        received.removeIf(capture -> !capture.childName().map(childName::equals).orElse(true));
        return received;
    }

    /** Clears the captured records. */
    public void resetForwards() {
        forwarded.clear();
    }

    /** Returns the scheduled punctuators. They never fire automatically; the test must call them. */
    public List<CapturedPunctuator> scheduledPunctuators() {
        return new ArrayList<>(punctuators);
    }

    /**
     * A forwarded record and its destination.
     *
     * @param <K> the key type
     * @param <V> the value type
     */
    public static final class CapturedForward<K, V> {
        private final Record<K, V> record;
        private final Optional<String> childName;

        /** Captures a record forwarded to all children. */
        public CapturedForward(Record<K, V> record) {
            this(record, Optional.empty());
        }

        /** Captures a record forwarded to the named child, or to all children if {@code childName} is empty. */
        public CapturedForward(Record<K, V> record, Optional<String> childName) {
            this.record = Objects.requireNonNull(record);
            this.childName = Objects.requireNonNull(childName);
        }

        public Optional<String> childName() {
            return childName;
        }

        public Record<K, V> record() {
            return record;
        }

        public KeyValue<K, V> keyValue() {
            return KeyValue.pair(record.key(), record.value());
        }

        public long timestamp() {
            return record.timestamp();
        }

        public Headers headers() {
            return record.headers();
        }

        @Override
        public String toString() {
            return "CapturedForward{record=" + record + ", childName=" + childName + '}';
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other
                    || (other instanceof CapturedForward<?, ?> that
                            && record.equals(that.record)
                            && childName.equals(that.childName));
        }

        @Override
        public int hashCode() {
            return Objects.hash(record, childName);
        }
    }

    /** A punctuator and the schedule that the processor requested for it. Not thread-safe. */
    public static class CapturedPunctuator {
        private final @Nullable Instant startTime;
        private final Duration interval;
        private final PunctuationType type;
        private final Punctuator punctuator;
        private boolean cancelled;

        /** Captures a schedule; the start time is null if none was given. */
        protected CapturedPunctuator(
                @Nullable Instant startTime, Duration interval, PunctuationType type, Punctuator punctuator) {
            this.startTime = startTime;
            this.interval = interval;
            this.type = type;
            this.punctuator = punctuator;
        }

        /** Returns the start time of the schedule, or null if none was given. */
        public @Nullable Instant getStartTime() {
            return startTime;
        }

        public Duration getInterval() {
            return interval;
        }

        public long getIntervalMs() {
            return interval.toMillis();
        }

        public PunctuationType getType() {
            return type;
        }

        public Punctuator getPunctuator() {
            return punctuator;
        }

        public void cancel() {
            cancelled = true;
        }

        public boolean cancelled() {
            return cancelled;
        }
    }
}
