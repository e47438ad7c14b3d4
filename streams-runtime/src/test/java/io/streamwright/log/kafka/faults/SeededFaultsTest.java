package io.streamwright.log.kafka.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Futures;
import io.streamwright.log.kafka.faults.FaultyRun.Step;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs an application on real brokers while calls to Kafka's clients and requests on the wire fail. Odd seeds replace failed threads, and even ones
 * have the default handlers.
 *
 * <p>Runs mostly wait for timeouts, so {@code -Dparallel=N} of them share the cluster. They also meet each other's moves of coordinators.
 *
 * <p>For each seed, two instances with standbys and a global table work off a backlog on two SASL brokers, restart, lose their disks, and are
 * backed up and restored. They have up to four threads, and in half of the seeds sends that are slow enough for several lanes. These faults
 * occur:
 *
 * <ul>
 *   <li>A call, callback or future of a consumer, producer or admin client fails, before or after its effect.
 *   <li>A connection drops before or after the broker has acted, a response is late, a broker refuses logins, a quota throttles, or a leader
 *       or coordinator moves.
 * </ul>
 *
 * <p>An instance that stops is started again with its disk, and a command that fails is repeated. Outputs, changelogs, stores and the restored
 * backup must then equal a batch computation, which reads with Kafka's own consumer. The test prints how often each kind of call was made to
 * fail, and which never were.
 *
 * <p>A seed takes about two minutes. It fixes which calls fail, but not the timing, so a failure may need several repetitions of
 * {@code .ci/long faults -Dseed=N -Dseeds=1}. {@code -Dorg.slf4j.simpleLogger.log.io.streamwright=info} logs each fault.
 */
@Tag("broker")
final class SeededFaultsTest {
    private final FaultCounts counts = new FaultCounts();
    private final Map<Long, String> failures = new ConcurrentSkipListMap<>();
    private final AtomicInteger runs = new AtomicInteger();

    @TempDir
    Path directory;

    @Test
    void instanceLosesItsDiskAmongFaults_outputsAndStoresAreExact() throws IOException {
        runAll(LongStream.of(0, 1).iterator(), run -> run.process(Step.LOSE_A_DISK));
    }

    @Test
    @LongRuns.Only
    void wholeLifeAmongFaults_outputsStoresAndBackupsAreExact() throws IOException {
        runAll(LongRuns.seeds(4, 200).iterator(), run -> {
            run.process(Step.values());
            run.restore();
        });
    }

    private void runAll(Iterator<Long> seeds, Script script) throws IOException {
        int parallel = Integer.getInteger("parallel", 4);
        ExecutorService threads = Executors.newFixedThreadPool(parallel);
        try (var cluster = new FaultyCluster()) {
            List<? extends Future<?>> lanes = IntStream.range(0, parallel)
                    .mapToObj(any -> threads.submit(() -> {
                        for (Optional<Long> seed = next(seeds); seed.isPresent(); seed = next(seeds)) {
                            run(cluster, seed.get(), script);
                        }
                    }))
                    .toList();
            lanes.forEach(Futures::getUnchecked);
        } finally {
            threads.shutdown();
        }

        System.out.println(counts.report());
        System.out.printf("%d of %d seeds passed with %s%n", runs.get() - failures.size(), runs.get(), clientsJar());
        assertThat(failures)
                .as("`.ci/long faults -Dseed=N -Dseeds=1` repeats a seed's whole life, with another timing")
                .isEmpty();
        assertThat(counts.failures()).isPositive();
    }

    private static Path clientsJar() {
        return Path.of(Admin.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .getPath())
                .getFileName();
    }

    private static synchronized Optional<Long> next(Iterator<Long> seeds) {
        return seeds.hasNext() ? Optional.of(seeds.next()) : Optional.empty();
    }

    private void run(FaultyCluster cluster, long seed, Script script) {
        Stopwatch watch = Stopwatch.createStarted();
        runs.incrementAndGet();
        try (var run = new FaultyRun(cluster, seed, directory.resolve(Long.toString(seed)), counts)) {
            script.play(run);
        } catch (IOException | RuntimeException | AssertionError failure) {
            failures.put(seed, Throwables.getStackTraceAsString(failure));
        }
        System.out.printf(
                "seed %d, %d s: %s%n", seed, watch.elapsed().toSeconds(), failures.getOrDefault(seed, "passed"));
    }

    private interface Script {
        void play(FaultyRun run) throws IOException;
    }
}
