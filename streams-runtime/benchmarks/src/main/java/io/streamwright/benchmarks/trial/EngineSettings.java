package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.FailureKind;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.loop.MemoryBudget;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;

/** The settings in which the engines differ from their defaults. */
public final class EngineSettings {
    public static final String STATE_BUDGET = "state.memory.max.bytes";

    /** Not an engine setting: puts a repartition and a window before the aggregate of the sum and the JSON pipeline. */
    public static final String REPARTITION = "benchmark.repartition";

    /** Not an engine setting: whether calls read their idempotency key. With either value, the sum has a call before it. */
    public static final String KEYED_CALLS = "benchmark.keyed.calls";

    /** Not an engine setting: the name of the trial's {@link FailureKind}. */
    public static final String FAILURE_KIND = "benchmark.failure.kind";

    /** Not an engine setting: makes the JVM of a backlog record its {@link ThreadUse}. */
    public static final String THREAD_USE = "benchmark.thread.use";

    public static final String THREADS = "num.stream.threads";

    /** The operating system sizes the sockets' buffers, as it does for Streamwright. */
    public static final Map<String, String> TUNED_SOCKETS =
            Map.of("send.buffer.bytes", "-1", "receive.buffer.bytes", "-1");

    public static final Map<String, String> TUNED_PRODUCER = Map.of("batch.size", "262144", "linger.ms", "100");
    public static final Map<String, String> TUNED_CONSUMER = Map.of("max.poll.records", "5000");

    /** Streamwright's process-wide RocksDB block cache, which includes its write buffers. */
    public static final long ROCKSDB_BYTES = MemoryBudget.PROCESS.rocksDbCacheBytes();

    private static final String RECORD_CACHE = "statestore.cache.max.bytes";

    /** The fastest of 10, 64 and 256 MiB in a heap of 1 GB. With the largest, up to half of the CPU time goes to garbage collection. */
    private static final long NEXMARK_CACHE_BYTES = 64L << 20;

    private EngineSettings() {}

    /** Returns the memory that Streamwright may use for committed state on the heap. */
    public static long stateBudgetBytes(Trial trial) {
        String budget = trial.settings().get(STATE_BUDGET);
        return budget == null ? Runtime.getRuntime().maxMemory() / 4 : Long.parseLong(budget);
    }

    /** Returns an engine's threads. For throughput, each engine on Kafka has one for each core that it has a partition for. */
    public static int threads(Trial trial) {
        String given = trial.settings().get(THREADS);
        if (given != null) {
            return Integer.parseInt(given);
        }
        if (trial.engine().isEmbedded()) {
            return trial.engine() == Engine.STREAMWRIGHT_2_THREADS ? 2 : 1;
        }
        return trial.mode().measuresThroughput()
                ? Math.min(
                        Runtime.getRuntime().availableProcessors(),
                        trial.input().partitions())
                : 1;
    }

    /** Returns the least that either library needs to run exactly-once. */
    public static Properties defaults(String applicationId, String address, Path directory) {
        Properties settings = new Properties();
        settings.setProperty("application.id", applicationId);
        settings.setProperty("bootstrap.servers", address);
        settings.setProperty("state.dir", directory.resolve("state").toString());
        settings.setProperty("processing.guarantee", "exactly_once_v2");
        return settings;
    }

    static Properties streams(Trial trial) {
        Engine engine = trial.engine();
        Properties settings = defaults(trial.id(), trial.address(), trial.directory());
        settings.setProperty(THREADS, Integer.toString(threads(trial)));
        if (engine.isKafkaStreams() && engine != Engine.KS_DEFAULT) {
            tune(trial, settings);
        }
        if (engine == Engine.KS_TRANSACTIONAL) {
            settings.setProperty("enable.transactional.statestores", "true");
        }
        if (engine == Engine.KS_SAME_MEMORY) {
            settings.setProperty(RECORD_CACHE, Long.toString(stateBudgetBytes(trial)));
            settings.setProperty("rocksdb.config.setter", SharedRocksDbMemory.class.getName());
        }
        if (trial.failureKind() == FailureKind.RECORD) {
            settings.setProperty("errors.skip.scope", "record");
        }
        settings.putAll(trial.settings());
        settings.remove(FAILURE_KIND);
        settings.remove(REPARTITION);
        settings.remove(KEYED_CALLS);
        settings.remove(THREAD_USE);
        return settings;
    }

    private static void tune(Trial trial, Properties settings) {
        settings.putAll(TUNED_PRODUCER);
        settings.putAll(TUNED_CONSUMER);
        settings.putAll(TUNED_SOCKETS);
        if (trial.mode().measuresThroughput()) {
            settings.setProperty(
                    "commit.interval.ms", "1000"); // as long as Streamwright delays its commits when it lags
        }
        // Room for two batches for each output and changelog partition.
        settings.setProperty(
                "buffer.memory", Long.toString(Math.max(32L, trial.input().partitions()) << 20));
        Pipeline pipeline = trial.input().pipeline();
        if (pipeline == Pipeline.SUM || pipeline == Pipeline.WIDE_SUM || pipeline == Pipeline.SCATTERED) {
            settings.setProperty(RECORD_CACHE, "0"); // keys rarely repeat within a commit interval
        }
        if (Pipeline.NEXMARK.contains(pipeline)) {
            settings.setProperty(RECORD_CACHE, Long.toString(Math.min(NEXMARK_CACHE_BYTES, stateBudgetBytes(trial))));
        } else if (trial.mode() == Trial.Mode.BACKLOG) {
            settings.setProperty(RECORD_CACHE, Long.toString(stateBudgetBytes(trial)));
        }
        if (pipeline == Pipeline.SCATTERED || trial.mode().measuresThroughput()) {
            // A write stall or a long flush of the caches must not time out a transaction, which would wipe the stores.
            settings.setProperty("transaction.timeout.ms", "60000");
        }
        if (trial.failsTasks() || pipeline == Pipeline.SCATTERED) {
            settings.setProperty("session.timeout.ms", "6000"); // the broker's minimum
            settings.setProperty("heartbeat.interval.ms", "500");
        }
    }
}
