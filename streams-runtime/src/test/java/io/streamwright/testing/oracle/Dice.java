package io.streamwright.testing.oracle;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/** The random choices of one step. */
final class Dice {
    private final SplittableRandom random;

    Dice(long seed) {
        random = new SplittableRandom(seed);
    }

    boolean oneIn(int cases) {
        return random.nextInt(cases) == 0;
    }

    int between(int first, int last) {
        return random.nextInt(first, last + 1);
    }

    <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }

    /** Picks the same option when others are omitted. */
    <T> T pickByName(List<T> options, Function<T, String> name) {
        long salt = random.nextLong();
        return Collections.max(
                options,
                Comparator.comparingLong(
                        option -> new SplittableRandom(salt + name.apply(option).hashCode()).nextLong()));
    }

    /** Prefers the last options, which makes long chains of operators. */
    @SuppressWarnings("DistinctVarargsChecker") // each pick is a new throw
    <T> T pickRecent(List<T> options, Function<T, String> name) {
        return options.get(
                Math.max(options.indexOf(pickByName(options, name)), options.indexOf(pickByName(options, name))));
    }
}
