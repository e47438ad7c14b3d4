package io.streamwright.benchmarks.data;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic input with a sequential model of the correct output.
 *
 * <p>Progress is counted in <i>steps</i>: calls of the last user function of the topology, which reports to {@link Probe}.
 */
public interface Dataset {
    /** Event time of the first record. */
    long START_MS = 1_700_000_040_000L;

    /** Generates the input. Only joins have a second topic. */
    void generate(Sink first, Sink second);

    /** Generates the third topic, if there is one. */
    default void generateThird(Sink third) {}

    /** Returns the number of steps that the whole input causes. */
    long steps();

    /** Returns the number of steps after which the state has its full size. */
    default long stepsToFillState() {
        return 0;
    }

    /**
     * Checks that the output is the result of processing a prefix of each input partition exactly once.
     *
     * @return the number of steps in these prefixes
     * @throws com.google.common.base.VerifyException if the output is wrong
     */
    long check(Iterable<ConsumerRecord<byte[], byte[]>> output);

    /** Receives the records of one topic, and partitions them by key. */
    interface Sink {
        void write(byte[] key, byte @Nullable [] value, long timestampMs);
    }
}
