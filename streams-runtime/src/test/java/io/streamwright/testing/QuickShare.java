package io.streamwright.testing;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Selects the cases of a long parameterized test that a normal build runs. {@code -Dshare.all=true} runs all, and {@code
 * -Dshare.seed=N} another share.
 */
public final class QuickShare {
    private static final boolean ALL = Boolean.getBoolean("share.all");
    private static final int SEED = Integer.getInteger("share.seed", 0);

    private QuickShare() {}

    /** Returns how often to repeat a random experiment. */
    public static int times(int quick, int all) {
        return ALL ? all : quick;
    }

    /** Deals the cases into {@code shares} in turn, and returns those of one. */
    public static <T> Stream<T> of(Stream<T> cases, int share, int shares) {
        List<T> all = cases.toList();
        return IntStream.range(0, all.size())
                .filter(index -> ALL || Math.floorMod(index + SEED, shares) == share)
                .mapToObj(all::get);
    }
}
