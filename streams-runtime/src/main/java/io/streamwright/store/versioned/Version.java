package io.streamwright.store.versioned;

import org.jspecify.annotations.Nullable;

/**
 * One serialized, non-tombstone version of a key.
 *
 * @param timestampMs the inclusive start of its validity
 * @param validToMs the exclusive end; null for the latest version, or if the end was not requested
 */
record Version(byte[] value, long timestampMs, @Nullable Long validToMs) {}
