package io.streamwright.log.client;

import io.streamwright.log.LogRecord;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * The records that one poll returned for one partition.
 *
 * @param partition the partition
 * @param records committed records in offset order; may be empty
 * @param nextOffset the reader's position after these records and any transaction markers it skipped
 */
public record FetchedRecords(TopicPartition partition, List<LogRecord> records, long nextOffset) {}
