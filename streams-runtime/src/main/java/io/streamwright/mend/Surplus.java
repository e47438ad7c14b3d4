package io.streamwright.mend;

import io.streamwright.log.LogRecord;
import org.apache.kafka.common.TopicPartition;

/** The last record of a key in one partition of an output, without its value. */
record Surplus(TopicPartition partition, LogRecord last) {}
