package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.Trial;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Imitates a container's memory limit with options of the JVM. No process is killed, so its peak is compared with the limit. */
record Pod(int mebibytes) {
    /** In a smaller container, the JVM chooses the serial collector. It keeps C2, which {@code NeverActAsServerClassMachine} would turn off. */
    private static final int SERVER_MEBIBYTES = 1792;

    List<String> jvmOptions() {
        List<String> options = new ArrayList<>(List.of("-XX:MaxRAM=" + mebibytes + "m"));
        if (mebibytes < SERVER_MEBIBYTES) {
            options.add("-XX:+UseSerialGC");
        }
        return options;
    }

    static Cost measure(Testbed testbed, Trial trial) throws IOException, InterruptedException {
        var memory = new AnonymousPeak();
        return new Cost(BacklogRun.measure(testbed, trial, memory::watch), memory.mebibytes());
    }

    Table<Cost> table(String title, Results<Cost> results) {
        return new Table<>(title + ", in a pod of " + mebibytes + " MiB", results)
                .median("seconds", "%.1f", run -> run.backlog.seconds())
                .spread(run -> run.backlog.seconds())
                .ratio("speed vs ks", Engine::isKafkaStreams, run -> run.backlog.recordsPerSecond())
                .ratio("CPU vs ks", Engine::isKafkaStreams, run -> run.backlog.cpuSecondsPerMillion())
                .median("GC s", "%.1f", run -> run.backlog.gcSeconds())
                .median("peak anonymous MiB", "%.0f", Cost::peakMebibytes)
                .median("of the pod", "%.0f %%", run -> 100 * run.peakMebibytes / mebibytes);
    }

    record Cost(BacklogCost backlog, double peakMebibytes) {}
}
