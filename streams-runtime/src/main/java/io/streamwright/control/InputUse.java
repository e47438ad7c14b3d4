package io.streamwright.control;

/** What a store needs of an input, from the least to the most. The names of the constants are stored. */
public enum InputUse {
    /** The latest record of each key, which may be a tombstone. */
    ROWS,
    /** Also the versions in between, as behind {@code toStream} or a lookup. Caches and timing may hide those in any run. */
    UPDATES,
    /** Every record. */
    RECORDS
}
