package io.streamwright.log.embedded.read;

import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogReader;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;

/** Finds offsets by timestamp by scanning partitions, since the embedded log has no time index. */
public final class TimeSearch {
    private static final Duration POLL = Duration.ofMillis(200);

    private TimeSearch() {}

    /**
     * Returns each partition's first offset with a timestamp at or after {@code timeMs}, or its last stable offset if
     * there is none.
     *
     * @param reader scans the partitions; must have none assigned, and is closed by the caller
     * @param topics provides the start and last stable offsets of the log that {@code reader} reads
     */
    public static Map<TopicPartition, Long> find(
            LogReader reader, LogAdmin topics, Collection<TopicPartition> partitions, long timeMs) {
        Map<TopicPartition, Long> starts = topics.startOffsets(partitions);
        Map<TopicPartition, Long> ends = topics.stableOffsets(partitions);
        Map<TopicPartition, Long> found = new HashMap<>(ends);
        Set<TopicPartition> open = new HashSet<>(starts.keySet());
        open.removeIf(partition -> known(starts, partition) >= known(ends, partition));
        reader.assign(open);
        open.forEach(partition -> reader.seek(partition, known(starts, partition)));
        while (!open.isEmpty()) {
            for (FetchedRecords fetched : poll(reader, topics)) {
                TopicPartition partition = fetched.partition();
                fetched.records().stream()
                        .filter(record -> record.timestamp() >= timeMs)
                        .mapToLong(LogRecord::offset)
                        .findFirst()
                        .ifPresent(offset -> found.merge(partition, offset, Math::min));
            }
            open.removeIf(partition -> reader.position(partition) >= known(found, partition));
            reader.assign(Set.copyOf(open));
        }
        return found;
    }

    private static List<FetchedRecords> poll(LogReader reader, LogAdmin topics) {
        try {
            return reader.poll(POLL);
        } catch (OffsetOutOfRangeException expired) {
            topics.startOffsets(expired.partitions()).forEach(reader::seek);
            return List.of();
        }
    }

    private static long known(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        return Objects.requireNonNull(offsets.get(partition), () -> "the log gave no offset of " + partition);
    }
}
