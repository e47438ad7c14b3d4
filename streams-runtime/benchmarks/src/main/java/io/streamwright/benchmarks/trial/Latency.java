package io.streamwright.benchmarks.trial;

import com.google.common.math.Quantiles;
import io.streamwright.benchmarks.data.Dataset;
import java.util.stream.LongStream;

/**
 * Percentiles of the time from when an input record is due until a read-committed reader has its result.
 *
 * <p>It is measured for 5 s after a warm-up, or for 25 s in the workload {@code partitions}. A run whose latency keeps growing is marked
 * {@code NOT SUSTAINED}, and is no basis for a ratio.
 */
public record Latency(double p50Ms, double p99Ms, double maxMs) {
    /** Fed at once before the paced records, to open every task and compile the record path. */
    private static final int INITIAL_RECORDS = 100_000;

    /** Returns the size of the input for a rate in records per second. */
    public static int inputRecords(int rate, int seconds) {
        return INITIAL_RECORDS + 2 * seconds * rate;
    }

    @SuppressWarnings("try") // the engine runs on its own threads
    static Latency measure(Trial trial) throws Exception {
        int records = trial.input().records();
        int rate = (records - INITIAL_RECORDS) / (2 * trial.seconds());
        LongStream.Builder latencies = LongStream.builder();
        try (LiveSum sum = new LiveSum(trial);
                AutoCloseable engine = trial.engine().start(trial)) {
            try (Feed feed = new Feed(trial)) {
                feed.write(0, INITIAL_RECORDS, index -> Dataset.START_MS);
            }
            sum.awaitResults(INITIAL_RECORDS, record -> {});
            long startMs = System.currentTimeMillis();
            Thread feeder = new Thread(
                    () -> {
                        try (Feed feed = new Feed(trial)) {
                            // A record's timestamp is its due time, so a delay of the feeder counts as latency.
                            feed.pace(
                                    INITIAL_RECORDS,
                                    records,
                                    rate,
                                    startMs,
                                    index -> startMs + Feed.dueAfterMs(index - INITIAL_RECORDS, rate));
                        }
                    },
                    "feeder");
            feeder.start();
            sum.awaitResults(records, record -> {
                if (record.timestamp() >= startMs + 1000L * trial.seconds()) {
                    latencies.add(System.currentTimeMillis() - record.timestamp());
                }
            });
            feeder.join();
        }
        return of(latencies.build().toArray());
    }

    public static Latency of(long[] latenciesMs) {
        return new Latency(percentile(50, latenciesMs), percentile(99, latenciesMs), percentile(100, latenciesMs));
    }

    private static double percentile(int index, long[] values) {
        return Quantiles.percentiles().index(index).compute(values);
    }
}
