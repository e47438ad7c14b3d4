package io.streamwright.query;

/** The order of the entries in a query result. */
public enum ResultOrder {
    /** No particular order. Built-in stores return keys in ascending order and versions newest first. */
    ANY,
    /** Ascending by serialized key or by timestamp. */
    ASCENDING,
    /** Descending by serialized key or by timestamp. */
    DESCENDING
}
