package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.calls.CallsApplication;
import io.streamwright.benchmarks.dsl.DslApplication;
import io.streamwright.benchmarks.flink.FlinkJob;
import java.util.EnumSet;
import java.util.Locale;

/** A stream processor in one configuration. Trials run in this order. docs/internals/benchmarks.md has the settings of the main ones. */
public enum Engine {
    KS_DEFAULT,
    STREAMWRIGHT_KAFKA,
    /** With combining, aggregates as objects and hand-over, for which one instance is the best case. */
    STREAMWRIGHT_COMBINING,
    KS_TUNED,
    /** Tuned, with {@code enable.transactional.statestores}. */
    KS_TRANSACTIONAL,
    /** Tuned, with Streamwright's state budget as its record cache, and one RocksDB cache of the same size as Streamwright's. */
    KS_SAME_MEMORY,
    /**
     * A transactional consume-transform-produce loop with tuned clients, which commits once a second and could not recover from a crash. It shows what
     * the topics themselves cost. {@code CPU vs plain} includes the broker on both sides.
     */
    PLAIN_CLIENTS,
    /** See {@link io.streamwright.benchmarks.flink.FlinkJob}. */
    FLINK_HEAP,
    /** The same on RocksDB, with Bloom filters, incremental checkpoints and Streamwright's total state memory. */
    FLINK_ROCKSDB,
    STREAMWRIGHT_EMBEDDED,
    /** On the embedded log, with {@code num.stream.threads=2}. */
    STREAMWRIGHT_2_THREADS;

    public boolean isKafkaStreams() {
        return EnumSet.of(KS_DEFAULT, KS_TUNED, KS_TRANSACTIONAL, KS_SAME_MEMORY)
                .contains(this);
    }

    public boolean isFlink() {
        return this == FLINK_HEAP || this == FLINK_ROCKSDB;
    }

    public boolean isEmbedded() {
        return this == STREAMWRIGHT_EMBEDDED || this == STREAMWRIGHT_2_THREADS;
    }

    /** Starts processing. Closing the result commits everything processed so far. */
    AutoCloseable start(Trial trial) throws Exception {
        return switch (this) {
            case STREAMWRIGHT_KAFKA, STREAMWRIGHT_EMBEDDED, STREAMWRIGHT_2_THREADS ->
                CallsApplication.serviceOf(trial)
                        .map(service -> CallsApplication.start(trial, service, EngineSettings.streams(trial)))
                        .orElseGet(() -> DslApplication.start(trial, EngineSettings.streams(trial)));
            case STREAMWRIGHT_COMBINING -> Combining.start(trial, EngineSettings.streams(trial));
            case KS_DEFAULT, KS_TUNED, KS_TRANSACTIONAL, KS_SAME_MEMORY ->
                io.streamwright.benchmarks.kafkastreams.DslApplication.start(trial, EngineSettings.streams(trial));
            case PLAIN_CLIENTS -> PlainClients.start(trial);
            case FLINK_HEAP, FLINK_ROCKSDB -> FlinkJob.start(trial);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
