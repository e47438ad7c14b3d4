package io.streamwright;

import org.apache.kafka.common.TopicPartition;

/**
 * A summary of the results that a task's {@code suppress} operators buffer until stream time advances. Times are in
 * epoch milliseconds.
 *
 * @param count the number of buffered windows or rows
 * @param oldestEndMs the earliest buffered window end, or update time for a row without a window
 * @param streamTimeMs the operator's stream time
 * @param slowestInput the input partition that is furthest behind in event time
 */
public record WaitingWindows(int count, long oldestEndMs, long streamTimeMs, TopicPartition slowestInput) {}
