package io.streamwright.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.stream.LongStream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Chooses how much a test runs. {@code -Dlong} selects the long run, {@code -Dseed=N} repeats one seed, and {@code
 * -Dseeds=N} runs that many, starting at {@code seed}. Tests define no other switches for their size or seeds.
 */
public final class LongRuns {
    private static final boolean IS_LONG = Boolean.getBoolean("long");

    private LongRuns() {}

    public static boolean isLong() {
        return IS_LONG;
    }

    /** Returns {@code quick} in a normal build, and {@code full} in the long run. */
    public static <T> T choose(T quick, T full) {
        return IS_LONG ? full : quick;
    }

    /** Returns the seed of a test that runs only one. */
    public static long seed(long usual) {
        return Long.getLong("seed", usual);
    }

    /** Returns consecutive seeds from 0: {@code quick} of them in a normal build, and {@code full} in the long run. */
    public static LongStream seeds(int quick, int full) {
        return seedsOr(LongStream.range(0, choose(quick, full)));
    }

    /** Returns the seeds that the command line asks for, or else the usual ones. */
    public static LongStream seedsOr(LongStream usual) {
        if (System.getProperty("seed") == null && System.getProperty("seeds") == null) {
            return usual;
        }
        return LongStream.iterate(seed(0), seed -> seed + 1).limit(Long.getLong("seeds", 1));
    }

    /** Marks a Jupiter test or test class that only the long run includes. */
    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
    public @interface Only {}
}
