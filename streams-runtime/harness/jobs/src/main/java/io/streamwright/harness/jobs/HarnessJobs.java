package io.streamwright.harness.jobs;

import io.streamwright.examples.Console;
import io.streamwright.examples.Job;
import io.streamwright.examples.JobProvider;
import io.streamwright.harness.chaos.ChaosJob;
import java.util.List;

/** Provides the jobs {@code chaos} and {@code broker}. */
public final class HarnessJobs implements JobProvider {
    @Override
    public List<Job> jobs(Console console) {
        return List.of(new ChaosJob(console), new BrokerJob(console));
    }
}
