package io.streamwright.testing.oracle;

import com.google.common.base.Splitter;
import io.streamwright.runtime.InMemoryTempDir;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Generated topologies end with the results of a batch computation. docs/contributing.md has the options. */
@Tag("slow")
final class BatchOracleTest {
    private static final long QUICK_SEEDS = 25;

    /** Shrinking a failure takes as long as a hundred seeds. */
    private static final AtomicInteger FAILURES_TO_SHRINK = new AtomicInteger(Integer.getInteger("oracle.shrink", 1));

    static LongStream seeds() {
        Long only = Long.getLong("oracle.seed");
        long first = Long.getLong("oracle.first", 0);
        return only != null
                ? LongStream.of(only)
                : LongStream.range(first, first + Long.getLong("oracle.seeds", QUICK_SEEDS));
    }

    @ParameterizedTest(name = "seed={0}")
    @MethodSource("seeds")
    void generatedTopology_endsWithTheBatchResults(long seed, @TempDir(factory = InMemoryTempDir.class) Path directory)
            throws IOException {
        String steps = System.getProperty("oracle.steps");
        Choices choices = steps == null
                ? new Choices(seed, Feature.parse(System.getProperty("oracle.features", "all")), any -> true)
                : new Choices(seed, Feature.parse("all"), Splitter.on(',').splitToList(steps)::contains);

        Optional<Trial.Failure> failure = Trial.run(choices, directory);

        if (failure.isPresent()) {
            boolean shrinks = steps == null && FAILURES_TO_SHRINK.getAndDecrement() > 0;
            Trial.Failure shown = shrinks ? Trial.shrink(failure.get(), directory) : failure.get();
            throw new AssertionError(shown.toString(), shown.cause());
        }
    }
}
