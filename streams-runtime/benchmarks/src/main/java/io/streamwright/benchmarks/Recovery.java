package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.trial.Feed;
import io.streamwright.benchmarks.trial.LiveSum;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialMain;
import java.io.IOException;

/**
 * How long a sum with full state takes to produce committed results again.
 *
 * @param abortSeconds from sending records, one of which makes user code throw once, until all their results are visible
 * @param killSeconds from starting a new JVM after SIGKILL until the results of all waiting records are visible
 */
record Recovery(double abortSeconds, double killSeconds) {
    private static final int BURST = 2 * TrialMain.RECORDS_BEFORE_FAILURE;

    static int inputRecords(int keys) {
        return keys + 3 * BURST;
    }

    @SuppressWarnings("try") // the processes are observed through their output
    static Recovery measure(Testbed testbed, Trial trial) throws IOException {
        long keys = trial.input().keys();
        try (LiveSum sum = new LiveSum(trial);
                Feed feed = new Feed(trial)) {
            double abortSeconds;
            try (TrialProcess process = testbed.launch(trial)) {
                secondsToProcess(feed, sum, 0, keys);
                abortSeconds = secondsToProcess(feed, sum, keys, keys + BURST);
                feed.write(keys + BURST, keys + 2 * BURST, index -> Dataset.START_MS + index);
            }
            try (TrialProcess process = testbed.launch(trial)) {
                double killSeconds = secondsToProcess(feed, sum, keys + 2 * BURST, keys + 3 * BURST);
                testbed.check(trial, trial.input().records());
                return new Recovery(abortSeconds, killSeconds);
            }
        }
    }

    private static double secondsToProcess(Feed feed, LiveSum sum, long start, long end) {
        long startNanos = System.nanoTime();
        feed.write(start, end, index -> Dataset.START_MS + index);
        sum.awaitResults(end, record -> {});
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
