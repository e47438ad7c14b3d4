package io.streamwright.processor.api;

import io.streamwright.StreamsMetrics;
import io.streamwright.processor.Cancellable;
import io.streamwright.processor.PunctuationType;
import io.streamwright.processor.Punctuator;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.TransactionId;
import io.streamwright.state.TimerStore;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Gives a processor access to its task's metadata, stores, punctuations and commits.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface ProcessingContext {

    /** Returns the application's id. */
    String applicationId();

    /** Returns the task's id. */
    TaskId taskId();

    /**
     * Returns the id of the task's current transaction or, during {@code init}, of the next one. A {@link
     * TransactionId} consists of the task id and the input offsets at which the transaction began. A retried
     * transaction therefore has the same id, which lets external systems detect retries, though not deduplicate single
     * records.
     *
     * <p>A new id does not mean that the previous transaction has committed. A transaction without input has the id of
     * the previous one.
     */
    default TransactionId transactionId() {
        throw new UnsupportedOperationException(getClass().getName() + " has no transactions");
    }

    /** Returns the current input record's metadata, or empty if there is no such record, as in a punctuation. */
    Optional<RecordMetadata> recordMetadata();

    /**
     * Returns the configured default key serde.
     *
     * @throws org.apache.kafka.common.config.ConfigException if none is configured
     */
    Serde<?> keySerde();

    /**
     * Returns the configured default value serde.
     *
     * @throws org.apache.kafka.common.config.ConfigException if none is configured
     */
    Serde<?> valueSerde();

    /** Returns the application's metrics registry, which also accepts custom metrics. */
    StreamsMetrics metrics();

    /** Returns the task's state directory. */
    File stateDir();

    /**
     * Returns a store that is connected to this processor.
     *
     * @param name the store's name
     * @param <S> the store's type, as its builder made it
     * @throws io.streamwright.errors.StreamsException if no such store is connected to the processor
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // as in Kafka Streams, so that callers need no cast
    <S extends StateStore> S getStateStore(String name);

    /**
     * Schedules a periodic punctuation until it is cancelled or the processor is closed. The first call is due after
     * one interval. If intervals are missed because stream time jumps or the worker is busy, the punctuator is called
     * only once for all of them.
     *
     * <p>A rewind or restart recreates the processor. A schedule that {@code init} makes each time continues from its
     * committed due time; after a restart, that holds for the first 64 different intervals of a task. Schedules with
     * the same type, interval and alignment start over if their number changes, or if one was cancelled or made again.
     * Punctuations that are due together run in the order in which they were scheduled.
     *
     * @return a handle for cancelling the punctuation
     * @throws IllegalArgumentException if the interval is shorter than 1 ms
     */
    Cancellable schedule(Duration interval, PunctuationType type, Punctuator callback);

    /**
     * Schedules a periodic punctuation aligned to a start time, so that it is due at the same times in all tasks
     * (KIP-1146).
     *
     * @param startTime the punctuation is due at this time and at every multiple of the interval after it
     * @return a handle for cancelling the punctuation
     * @throws IllegalArgumentException if the interval is shorter than 1 ms
     */
    Cancellable schedule(Instant startTime, Duration interval, PunctuationType type, Punctuator callback);

    /** Requests a commit of the task's transaction. It happens after the current record, not during this call. */
    void commit();

    /** Returns a copy of the application's configuration: its parsed values, the defaults and custom properties. */
    Map<String, Object> appConfigs();

    /** Returns the configuration properties that start with the prefix, with the prefix removed. */
    Map<String, Object> appConfigsWithPrefix(String prefix);

    /** Returns the wall-clock time, or the mocked time in a test, in milliseconds since the epoch. */
    long currentSystemTimeMs();

    /**
     * Returns the highest timestamp that the task has processed, in milliseconds since the epoch; -1 before the first record.
     *
     * <p>Behind a watermark, this is the later of the watermark and the current record's timestamp, so it can decrease.
     */
    long currentStreamTimeMs();

    /**
     * Opens the processor's timers. Call it once, in {@code init}. This is a Streamwright extension.
     *
     * @param store must be connected to this processor, and to no other
     * @param onTimer called on the task's thread for each timer that is due, which is then no longer set. It may use stores,
     *     forward records and set timers. An exception goes to the processing exception handler.
     * @throws UnsupportedOperationException if the context belongs to no task, like a mock context
     */
    default <K extends @Nullable Object, P extends @Nullable Object> Timers<K, P> timers(
            TimerStore<K, P> store, Consumer<Timer<K, P>> onTimer) {
        throw new UnsupportedOperationException(
                getClass().getName() + " has no timers; test the processor with TopologyTestDriver");
    }
}
