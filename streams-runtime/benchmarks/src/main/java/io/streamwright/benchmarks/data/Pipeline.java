package io.streamwright.benchmarks.data;

import java.util.Optional;

/** The computations that the engines implement. */
public enum Pipeline {
    PASS_THROUGH,
    WORD_COUNT,
    SUM,
    WIDE_SUM,
    JOIN,
    JSON,
    /** Not implemented for Flink. */
    LEDGER,
    SLOW_CALLS,
    FAST_CALLS;

    /** Returns the service that the pipeline calls, if any. */
    public Optional<Service> service() {
        return Optional.ofNullable(
                this == SLOW_CALLS ? new Service(200, 500) : this == FAST_CALLS ? new Service(5, 64) : null);
    }
}
