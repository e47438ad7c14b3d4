package io.streamwright.testing.oracle;

import java.util.List;
import java.util.SplittableRandom;

/** The random choices of one seed. */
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

    /** Prefers the last options, which makes long chains of operators. */
    <T> T pickRecent(List<T> options) {
        return options.get(Math.max(random.nextInt(options.size()), random.nextInt(options.size())));
    }
}
