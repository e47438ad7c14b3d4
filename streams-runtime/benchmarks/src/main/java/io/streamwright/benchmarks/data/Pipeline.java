package io.streamwright.benchmarks.data;

import java.util.List;
import java.util.Optional;

/** The computations that the engines implement. */
public enum Pipeline {
    PASS_THROUGH,
    /** Pass-through with a lookup in a global table. Not implemented for Flink. */
    GLOBAL_TABLE,
    WORD_COUNT,
    SUM,
    WIDE_SUM,
    JOIN,
    JSON,
    /** Two foreign-key joins and a regrouped sum on the tables of a {@link Shop}. Not implemented for Flink. */
    CDC,
    /** A sum that is kept in large rows. Not implemented for Flink. */
    SCATTERED,
    /** The same with rows of twice the size, which are created in random order. */
    LARGE_ROWS,
    /** Not implemented for Flink. */
    LEDGER,
    /** Lookups in a restored store. Not implemented for Flink. */
    ROWS,
    /** A copy of {@link Amounts} and their count by key, which {@link CopiesAndCounts} checks. Not implemented for Flink. */
    COPY_AND_COUNT,
    SLOW_CALLS,
    FAST_CALLS,
    /** The auction with the most bids in each hopping window. */
    Q5,
    /** The highest bid in each tumbling window. */
    Q7,
    /** The auctions of new persons: a stream join behind two repartitions. */
    Q8,
    /** The number of bids in each session of a bidder. */
    Q11,
    /** The count, minimum, maximum and sum of the bids in each auction. */
    Q17,
    /** The ten best bids of each auction. */
    Q19,
    /** A count of bids by a key that never repeats: the worst case for combining. Not implemented for Flink. */
    UNIQUE_KEYS,
    /** The join of {@link #Q8} on keys that do not grow with time. Not implemented for Flink. */
    LARGE_JOIN,
    /** The ten best bids in each session of an auction, on such keys. Not implemented for Flink. */
    LARGE_SESSIONS;

    public static final List<Pipeline> NEXMARK = List.of(Q5, Q7, Q8, Q11, Q17, Q19);

    /** Returns whether it joins the persons and auctions of Nexmark. */
    public boolean joinsSellers() {
        return this == Q8 || this == LARGE_JOIN;
    }

    /** Returns the service that the pipeline calls, if any. */
    public Optional<Service> service() {
        return Optional.ofNullable(
                this == SLOW_CALLS ? new Service(200, 500) : this == FAST_CALLS ? new Service(5, 64) : null);
    }
}
