package io.streamwright.sink;

import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * An external system that can commit records atomically together with a {@link SinkPosition}. Attach it with {@code
 * KStream.writeTo}, and test an implementation with {@code SinkContract}.
 *
 * <p>Results first commit to an internal topic. One task for each of its partitions then writes them to the sink,
 * starting at the position that the sink reports. The sink is thus the authority on what it holds.
 *
 * <p>Calls never run on a stream thread, so they may block, but each must end within a bounded time. An exception goes
 * to the transaction error handler with its {@linkplain io.streamwright.errors.ErrorCategory#exception category}, and
 * the partition is then opened again. Implementations must be thread-safe.
 */
public interface TransactionalSink<K extends @Nullable Object, V extends @Nullable Object> {
    /**
     * Takes over a partition. Once this has returned, no earlier writer of the partition can commit, in any process.
     *
     * @param partition of the internal topic, whose name includes the application id and the name of the sink. In
     *     a shared topic each sink has its own positions, so a slash and the name of the sink follow
     */
    SinkWriter<K, V> open(TopicPartition partition);

    /**
     * Checks that this sink can write to its system, without taking over a partition. Each instance calls it at its start,
     * and waits a few seconds for it. By default it checks nothing.
     *
     * <p>An exception of the category {@link io.streamwright.errors.ErrorCategory#INVALID_CONFIGURATION} fails that start, while
     * other instances keep running. Any other is left to the tasks that open the sink. If they meet that category before the
     * instance has written a record to the sink, they stop no other instance either.
     */
    default void check() {}

    /** Returns how many calls of this sink and its writers an instance runs at once, whatever its number of tasks. */
    default int concurrency() {
        return 4;
    }

    /** Returns the system in which this sink can share transactions with others; by default none. */
    default Optional<SinkSystem> system() {
        return Optional.empty();
    }
}
