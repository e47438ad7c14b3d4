package io.streamwright.testing;

import com.google.common.base.Stopwatch;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Chooses how much a test runs. {@code -Dlong} selects the long run, and {@code -Dshort} with it the short form of that run.
 * {@code -Dseed=N} repeats one seed, and {@code -Dseeds=N} runs that many, starting at {@code seed}.
 */
public final class LongRuns {
    private static final boolean IS_LONG = Boolean.getBoolean("long");
    private static final boolean IS_FULL = IS_LONG && !Boolean.getBoolean("short");

    private LongRuns() {}

    public static boolean isLong() {
        return IS_LONG;
    }

    public static boolean isFull() {
        return IS_FULL;
    }

    /** Returns {@code full} in the full form of the long run, and otherwise {@code quick}. */
    public static <T> T choose(T quick, T full) {
        return IS_FULL ? full : quick;
    }

    /** As {@link #choose(Object, Object)}, with a size between the two for the short form of the long run. */
    public static <T> T choose(T quick, T shortForm, T full) {
        return choose(IS_LONG ? shortForm : quick, full);
    }

    /** Returns the seed of a test that runs only one. */
    public static long seed(long usual) {
        return Long.getLong("seed", usual);
    }

    /** Returns consecutive seeds from 0: {@code quick} of them in a normal build, and {@code full} in the long run. */
    public static LongStream seeds(int quick, int full) {
        return seedsOr(LongStream.range(0, choose(quick, full)));
    }

    /**
     * Returns the seeds that the command line asks for, or else the usual ones. Processes divide them by {@code -Dseed.step=N}.
     * With {@code -Dseconds=N}, the stream ends after that time, so a test must run each seed before it takes the next.
     */
    public static LongStream seedsOr(LongStream usual) {
        if (System.getProperty("seed") == null && System.getProperty("seeds") == null) {
            return usual;
        }
        long step = Long.getLong("seed.step", 1);
        long seconds = Long.getLong("seconds", Long.MAX_VALUE);
        Stopwatch watch = Stopwatch.createStarted();
        return LongStream.iterate(seed(0), seed -> watch.elapsed().toSeconds() < seconds, seed -> seed + step)
                .limit(Long.getLong("seeds", 1));
    }

    /** Marks a Jupiter test or test class that only the long run includes. */
    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIfSystemProperty(named = "long", matches = "true", disabledReason = "part of the long run")
    @Tag("long")
    public @interface Only {}
}
