package io.streamwright.benchmarks.wide;

import java.util.Locale;

/** A group of rows that counts once in the geometric mean. */
public enum Family {
    JOINS,
    WINDOWS,
    TABLE_AGGREGATION,
    STORES,
    SCANS,
    RECORDS,
    QUERIES,
    RESTORE,
    TEST_DRIVER,
    /** Each cell has a new JVM, and is measured from before its topology is built. */
    START,
    /** The elapsed time is fixed, so only the CPU time is compared. */
    IDLE,
    CALLS,
    TIMERS,
    SINKS,
    COMMANDS;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
