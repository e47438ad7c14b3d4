package io.streamwright.store.committed;

/**
 * The windows of one record key that a scan asks for, as each lookup of a join does. Their store keys differ only in a suffix, which
 * begins with the time.
 *
 * @param lowest the lowest such key
 * @param suffixBytes the length of the suffix, which is the same in all of a store's scans
 * @param fromMs the first time, which is not negative
 * @param toMs the last time
 * @param usualSpanMs how many milliseconds the store's scans usually span, which is positive and the same in all of them
 */
public record KeyWindows(byte[] lowest, int suffixBytes, long fromMs, long toMs, long usualSpanMs) {}
