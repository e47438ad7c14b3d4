package io.streamwright.testing.oracle;

import io.streamwright.runtime.InMemoryTempDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated topologies end with the results of a batch computation. docs/testing.md has the command for more seeds. */
@Tag("slow")
final class BatchOracleTest {
    private static final long QUICK_SEEDS = 150;
    private static final long[] ONCE_FAILED = {436, 1570};

    static LongStream seeds() {
        Long only = Long.getLong("oracle.seed");
        long first = Long.getLong("oracle.first", 0);
        return only != null
                ? LongStream.of(only)
                : LongStream.concat(
                                LongStream.of(ONCE_FAILED),
                                LongStream.range(first, first + Long.getLong("oracle.seeds", QUICK_SEEDS)))
                        .distinct();
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void generatedTopology_endsWithTheBatchResults(long seed, @TempDir(factory = InMemoryTempDir.class) Path directory)
            throws IOException {
        Trial trial = new Trial(seed, directory);
        try {
            trial.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("-Doracle.seed=" + seed + ": " + e.getMessage() + "\n" + trial, e);
        }
    }
}
