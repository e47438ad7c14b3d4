package io.streamwright.log.kafka.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import com.google.common.collect.Iterators;
import io.streamwright.log.kafka.faults.BrokerFault.Kind;
import io.streamwright.log.kafka.faults.BrokerFault.Role;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs applications while a broker is paused, or cut off from its controller or its followers. Clients still reach that broker, and it answers them
 * from what it knew before. No instance may stop, and outputs, changelogs and stores must equal a batch computation.
 *
 * <p>A seed draws an application's settings and one {@link BrokerFault}. Five seeds share the cluster, so each meets the faults of all five. The
 * seeds do not fix the timing, so a failure may need several repetitions of its five.
 */
@Tag("broker")
@LongRuns.Only
final class BrokerFaultsTest {
    private static final int SEEDS_AT_ONCE = 5;

    private final FaultyCluster cluster = new FaultyCluster(Map.of(
            "broker.session.timeout.ms",
            Long.toString(BrokerFault.SESSION_TIMEOUT.toMillis()),
            "broker.heartbeat.interval.ms",
            "500"));
    private final Map<String, String> failures = new TreeMap<>();

    @TempDir
    Path directory;

    BrokerFaultsTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        cluster.close();
    }

    /** The former coordinator describes an id's previous transaction as complete, while its next one is open (KAFKA-21181). */
    @Test
    void transactionCoordinatorLosesItsController_resultsAreExact() {
        var fault = new BrokerFault(Kind.CUT_OFF_FROM_CONTROLLER, Role.TRANSACTION_LOG, Duration.ofSeconds(12));
        for (int trial = 0; trial < Integer.getInteger("trials", 1); trial++) {
            Map<String, SteadyRun> runs = new LinkedHashMap<>();
            for (int number = 0; number < 4; number++) {
                String id = "trial-" + trial + "-" + number + "-app";
                runs.put(id, new SteadyRun(cluster, id, 1, Map.of(), directory));
            }
            runThrough(runs, Collections.nCopies(4, fault));
        }

        assertThat(failures).isEmpty();
    }

    @Test
    void seededFaultsOfABroker_resultsAreExact() {
        Iterators.partition(LongRuns.seeds(SEEDS_AT_ONCE, 100).iterator(), SEEDS_AT_ONCE)
                .forEachRemaining(this::runTogether);

        assertThat(failures).isEmpty();
    }

    private void runTogether(List<Long> seeds) {
        Map<String, SteadyRun> runs = new LinkedHashMap<>();
        List<BrokerFault> faults = new ArrayList<>();
        for (long seed : seeds) {
            var random = new SplittableRandom(seed);
            faults.add(BrokerFault.draw(random));
            int instances = 1 + random.nextInt(2);
            Map<String, Object> settings = new HashMap<>();
            settings.put("num.standby.replicas", instances - 1);
            settings.put("num.stream.threads", 1 + random.nextInt(2));
            if (random.nextInt(5) == 0) {
                settings.put("transaction.scope", "task");
            }
            String id = "seed-" + seed + "-app";
            runs.put(id, new SteadyRun(cluster, id, instances, settings, directory));
        }
        runThrough(runs, faults);
    }

    private void runThrough(Map<String, SteadyRun> runs, List<BrokerFault> faults) {
        try {
            runs.values().forEach(SteadyRun::begin);
            for (BrokerFault fault : faults) {
                System.out.println(fault);
                fault.strike(cluster);
            }
            runs.values().forEach(SteadyRun::end);
            runs.forEach(this::judge);
        } finally {
            runs.values().parallelStream().forEach(SteadyRun::close);
        }
    }

    private void judge(String id, SteadyRun run) {
        try {
            System.out.printf("%s: passed, with %d orders%n", id, run.judge());
        } catch (RuntimeException | AssertionError failure) {
            failures.put(id, Throwables.getStackTraceAsString(failure));
            System.out.printf("%s: %s%n", id, failure);
        }
    }
}
