package io.streamwright.testing;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Selects the cases and seeds of a long test that a normal build runs, by {@code -Dshare=N}. CI derives that number from the
 * commit for the integration tests, so that all cases get their turn. The {@linkplain LongRuns long run} has all cases.
 */
public final class QuickShare {
    private static final long SHARE = Long.getLong("share", 0);

    private QuickShare() {}

    /** Deals the cases into {@code shares} in turn, and returns those of one. */
    public static <T> Stream<T> of(Stream<T> cases, int share, int shares) {
        if (LongRuns.isLong()) {
            return cases;
        }
        List<T> all = cases.toList();
        return IntStream.range(0, all.size())
                .filter(index -> Math.floorMod(index + SHARE, shares) == share)
                .mapToObj(all::get);
    }

    /** As {@link LongRuns#seeds}, but from the share's number on. */
    public static LongStream seeds(int quick, int full) {
        return LongRuns.seedsOr(LongStream.range(SHARE, SHARE + LongRuns.choose(quick, full)));
    }
}
