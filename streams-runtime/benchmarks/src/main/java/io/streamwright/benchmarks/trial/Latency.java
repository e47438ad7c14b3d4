package io.streamwright.benchmarks.trial;

import com.google.common.math.Quantiles;
import io.streamwright.benchmarks.data.Dataset;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** Percentiles of the time from when an input record is due until a read-committed reader has its result. */
public record Latency(double p50Ms, double p99Ms, double maxMs) {
    /** Records are due in small bursts, as from a producer with the default {@code linger.ms}. */
    private static final long TICK_MS = 5;

    /** Fed at once before the paced records, to open every task and compile the record path. */
    private static final int INITIAL_RECORDS = 100_000;

    /** Returns the size of the input for a rate in records per second. */
    public static int inputRecords(int rate, int seconds) {
        return INITIAL_RECORDS + 2 * seconds * rate;
    }

    @SuppressWarnings("try") // the engine runs on its own threads
    static Latency measure(Trial trial) throws Exception {
        long ticks = 2000L * trial.seconds() / TICK_MS;
        long perTick = (trial.input().records() - INITIAL_RECORDS) / ticks;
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
                            pace(feed, startMs, ticks, perTick);
                        }
                    },
                    "feeder");
            feeder.start();
            sum.awaitResults(trial.input().records(), record -> {
                if (record.timestamp() >= startMs + 1000L * trial.seconds()) {
                    latencies.add(System.currentTimeMillis() - record.timestamp());
                }
            });
            feeder.join();
        }
        long[] all = latencies.build().toArray();
        return new Latency(percentile(50, all), percentile(99, all), percentile(100, all));
    }

    /** A record's timestamp is its due time, so a delay of the feeder counts as latency. */
    private static void pace(Feed feed, long startMs, long ticks, long perTick) {
        long sent = 0;
        while (sent < ticks) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(startMs + sent * TICK_MS - System.currentTimeMillis()));
            long due = Math.min(ticks, (System.currentTimeMillis() - startMs) / TICK_MS + 1);
            if (due > sent) {
                feed.write(
                        INITIAL_RECORDS + sent * perTick,
                        INITIAL_RECORDS + due * perTick,
                        index -> startMs + (index - INITIAL_RECORDS) / perTick * TICK_MS);
                sent = due;
            }
        }
    }

    private static double percentile(int index, long[] values) {
        return Quantiles.percentiles().index(index).compute(values);
    }
}
