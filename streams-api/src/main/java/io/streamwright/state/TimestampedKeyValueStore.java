package io.streamwright.state;

/** A key-value store that keeps a record timestamp with each value. Use it only on the task's worker thread. */
public interface TimestampedKeyValueStore<K, V> extends KeyValueStore<K, ValueAndTimestamp<V>> {}
