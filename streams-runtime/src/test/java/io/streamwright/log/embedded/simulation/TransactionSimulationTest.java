package io.streamwright.log.embedded.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.log.embedded.simulation.cluster.TaskClient;
import io.streamwright.log.embedded.simulation.cluster.World;
import io.streamwright.testing.LongRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the transaction protocol in a cluster with random faults, which then stop. Every transaction must be atomic and
 * must end.
 *
 * <p>{@code -Dseed=N} replays one seed and leaves its trace in a file.
 */
class TransactionSimulationTest {
    /** Seeds that once found something, in the protocol or in the simulator. */
    private static final long[] ONCE_FAILED = {84, 104, 127, 345, 463, 1369, 1697, 1818, 2667, 2753, 238556055745L};

    private static final int FRESH_SEEDS = LongRuns.choose(30, 10_000);
    private static final int LINES_SHOWN = 60;

    private final Simulation simulation = Simulation.ofTheProtocol();

    static LongStream seeds() {
        long fresh = ThreadLocalRandom.current().nextLong(1L << 40);
        return LongRuns.seedsOr(
                LongStream.concat(LongStream.of(ONCE_FAILED), LongStream.range(fresh, fresh + FRESH_SEEDS)));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void whateverFails_everyTransactionIsWholeAndEnds(long seed) {
        // when
        World world = simulation.run(seed);
        // then, in addition to the checks at every step
        assertThat(world.favourites()).extracting(TaskClient::commits).allMatch(commits -> commits > 0);
    }

    @Test
    @EnabledIfSystemProperty(named = "seed", matches = "-?\\d+")
    void seedIsReplayed_withItsTrace() throws IOException {
        long seed = LongRuns.seed(0);
        List<String> trace = simulation.replay(seed, Integer.MAX_VALUE);
        Path file = Path.of("target", "simulation-" + seed + ".txt");
        Files.write(file, trace);
        System.out.println("seed " + seed + ", the last of " + trace.size() + " lines in " + file.toAbsolutePath());
        trace.subList(Math.max(0, trace.size() - LINES_SHOWN), trace.size()).forEach(System.out::println);
        assertThat(trace).isNotEmpty();
    }
}
