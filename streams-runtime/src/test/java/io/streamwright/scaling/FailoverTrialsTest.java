package io.streamwright.scaling;

import static org.awaitility.Awaitility.await;

import io.streamwright.log.kafka.ProxiedCluster;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints how long output stops when one of three instances fails, and audits the output. The instances have standbys, and
 * otherwise the default settings.
 */
@Tag("broker")
@LongRuns.Only
final class FailoverTrialsTest {
    private static final int TASKS = 32;
    private static final int TRIALS = Integer.getInteger("failover.trials", 10);
    private static final List<String> NAMES = List.of("first", "second", "proxied");
    private static final Set<Integer> ALL =
            Set.copyOf(IntStream.range(0, TASKS).boxed().toList());

    @TempDir
    Path directory;

    private final Map<String, InstanceProcess> instances = new HashMap<>();

    @Test
    @Timeout(3_600)
    void instancesAreFrozenKilledAndCutOff_othersTakeTheirTasks_andOutputIsExact() throws IOException {
        try (var cluster = new ProxiedCluster();
                var load = new Load(new CountingApplication(cluster.address(), "trials"), TASKS)) {
            long startMs = System.currentTimeMillis();
            NAMES.forEach(name -> start(cluster, name));
            for (int trial = 0; trial < 2 * TRIALS; trial++) {
                String name = NAMES.get(trial % NAMES.size());
                awaitSteadyOutput(load);
                if (trial % 2 == 0) {
                    instances.get(name).freeze();
                    measure("SIGSTOP", name, load);
                    instances.get(name).thaw();
                } else {
                    instances.get(name).close();
                    measure("SIGKILL", name, load);
                    start(cluster, name);
                }
            }
            for (int broker = 1; broker <= ProxiedCluster.BROKERS; broker++) {
                String fault = "cut off from broker " + broker;
                awaitSteadyOutput(load);
                cluster.cutOff(broker, () -> measure(fault, "proxied", load));
            }
            awaitSteadyOutput(load);
            long records = (long) load.finishExactly() * load.output().counts().size();
            System.out.printf("exact: %d records in %d s%n", records, (System.currentTimeMillis() - startMs) / 1_000);
        } finally {
            instances.values().forEach(InstanceProcess::close);
        }
    }

    private void start(ProxiedCluster cluster, String name) {
        String address = name.equals("proxied") ? cluster.proxiedAddress() : cluster.address();
        instances.put(
                name,
                InstanceProcess.start(
                        new CountingApplication(address, "trials"), name, directory, "num.standby.replicas=1"));
    }

    private static void awaitSteadyOutput(Load load) {
        load.awaitShares(NAMES.toArray(String[]::new));
        load.awaitCommits(ALL, 5);
    }

    /** Prints the time from a fault that has just begun until the others have output for all tasks of its instance. */
    private static void measure(String fault, String name, Load load) {
        long startMs = System.currentTimeMillis();
        await().atMost(Duration.ofMinutes(1)).until(() -> load.tasksOf(name).isEmpty());
        long backMs = System.currentTimeMillis() - startMs;
        load.awaitCommits(ALL, 1);
        long gapMs = load.output().waits().stream()
                .filter(wait -> wait.toMs() > startMs)
                .mapToLong(CountedOutput.Wait::ms)
                .max()
                .orElseThrow();
        System.out.printf(
                "%tT.%<tL %s, %s: output is back after %d ms; the longest pause of any task was %d ms%n",
                startMs, name, fault, backMs, gapMs);
    }
}
