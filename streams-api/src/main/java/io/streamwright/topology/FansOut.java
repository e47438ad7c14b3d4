package io.streamwright.topology;

/** Marks a DSL operator without a store that can forward several records for one. */
public interface FansOut {}
