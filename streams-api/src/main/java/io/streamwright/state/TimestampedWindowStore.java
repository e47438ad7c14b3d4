package io.streamwright.state;

/** A window store that keeps a record timestamp with each value. Use it only on the task's worker thread. */
public interface TimestampedWindowStore<K, V> extends WindowStore<K, ValueAndTimestamp<V>> {}
