package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.Throughput;
import java.io.IOException;

/** Samples the memory of a process that the kernel cannot reclaim. Linux keeps a peak only of the RSS, which includes mapped files. */
final class AnonymousPeak {
    private static final long SAMPLE_INTERVAL_MS = 10;

    private double mebibytes;

    void watch(TrialProcess process, long durationMs) throws IOException, InterruptedException {
        for (long passedMs = 0; passedMs < durationMs; passedMs += SAMPLE_INTERVAL_MS) {
            Thread.sleep(SAMPLE_INTERVAL_MS);
            process.requireNoFailure();
            mebibytes = Math.max(mebibytes, Throughput.mebibytesOf(process.pid(), "RssAnon"));
        }
    }

    /** Returns NaN on other systems. */
    double mebibytes() {
        return mebibytes;
    }
}
