package io.streamwright.state.spec;

/** Where a built-in store keeps its committed data. */
public enum StoreLocation {
    /** On disk, in the state directory: after a restart only the changelog's tail is restored. */
    PERSISTENT,
    /** On the heap: restored from the whole changelog at every start. */
    IN_MEMORY
}
