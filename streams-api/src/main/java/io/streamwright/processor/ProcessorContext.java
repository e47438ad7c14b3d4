package io.streamwright.processor;

import io.streamwright.StreamsMetrics;
import java.io.File;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The context of a {@link io.streamwright.kstream.ValueTransformerWithKey}. Processors use {@link
 * io.streamwright.processor.api.ProcessorContext} instead.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface ProcessorContext {

    /** Returns the application's id. */
    String applicationId();

    /** Returns the task's id. */
    TaskId taskId();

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

    /** Returns the task's state directory. */
    File stateDir();

    /** Returns the application's metrics registry, which also accepts custom metrics. */
    StreamsMetrics metrics();

    /**
     * Registers a store for restoration from its changelog. Stores register themselves during initialization.
     *
     * @throws UnsupportedOperationException if called by a transformer, which can only use its connected stores
     */
    void register(StateStore store, StateRestoreCallback stateRestoreCallback);

    /**
     * Returns a store that is connected to the transformer.
     *
     * @param name the store's name
     * @param <S> the store's type, as its builder made it
     * @throws io.streamwright.errors.StreamsException if no such store is connected
     */
    @SuppressWarnings("TypeParameterUnusedInFormals") // as in Kafka Streams, so that callers need no cast
    <S extends StateStore> S getStateStore(String name);

    /**
     * Schedules a periodic punctuation until it is cancelled or the transformer is closed. If intervals are missed
     * because stream time jumps or the thread is busy, the punctuator is called only once for all of them.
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

    /**
     * Forwards a record to all child nodes.
     *
     * @throws io.streamwright.errors.StreamsException if called by a value transformer, which must return its result
     */
    <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value);

    /**
     * Forwards a record to the child nodes selected by {@code to}.
     *
     * @throws io.streamwright.errors.StreamsException if called by a value transformer, which must return its result
     */
    <K extends @Nullable Object, V extends @Nullable Object> void forward(K key, V value, To to);

    /** Requests a commit of the task's transaction. It happens after the current record, not during this call. */
    void commit();

    /** Returns the current record's topic, or null if there is none, as in a punctuation or a join lookup. */
    @Nullable
    String topic();

    /** Returns the current record's partition, or -1 if it was not read from a topic. */
    int partition();

    /** Returns the current record's offset, or -1 if it was not read from a topic. */
    long offset();

    /** Returns the current record's headers, possibly empty. Added headers are forwarded with the record. */
    Headers headers();

    /**
     * Returns the current record's timestamp, in milliseconds since the epoch. During a join lookup this is the row's
     * timestamp, or -1 if the row is missing. During a punctuation it is the punctuation time, and outside of
     * processing it is 0.
     */
    long timestamp();

    /** Returns the application's configuration, including custom properties. */
    Map<String, Object> appConfigs();

    /** Returns the configuration properties that start with the prefix, with the prefix removed. */
    Map<String, Object> appConfigsWithPrefix(String prefix);

    /** Returns the wall-clock time, or the mocked time in a test, in milliseconds since the epoch. */
    long currentSystemTimeMs();

    /** Returns the highest timestamp that the task has processed, in milliseconds since the epoch; -1 before the first record. */
    long currentStreamTimeMs();
}
