package io.streamwright.loop;

import java.util.concurrent.ThreadLocalRandom;

/** Randomizes backoffs, so that callers that failed together do not retry together. Thread-safe. */
@FunctionalInterface
public interface Jitter {
    /** Leaves backoffs unchanged. */
    Jitter NONE = waitMs -> waitMs;

    /** Returns a non-negative backoff near the given one, in milliseconds. */
    long spread(long waitMs);

    /** Returns a jitter of up to 20% in either direction. */
    static Jitter twentyPercent() {
        return waitMs -> {
            long span = waitMs / 5;
            return span == 0
                    ? waitMs
                    : waitMs - span + ThreadLocalRandom.current().nextLong(2 * span + 1);
        };
    }
}
