package io.streamwright.dsl.settings;

/**
 * The window size and retention requirements of an operator.
 *
 * @param leastRetentionMs the shortest retention that the user may request
 * @param neededRetentionMs the retention that the operator needs; shorter requests are raised to it
 */
public record WindowSpan(long sizeMs, long leastRetentionMs, long neededRetentionMs, boolean isSliding) {}
