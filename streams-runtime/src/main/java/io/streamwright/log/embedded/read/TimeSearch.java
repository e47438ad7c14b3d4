package io.streamwright.log.embedded.read;

import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogReader;
import io.streamwright.log.LogRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Finds offsets by timestamp by scanning partitions, since the embedded log has no time index. */
public final class TimeSearch {
    private static final Duration POLL = Duration.ofMillis(200);

    private TimeSearch() {}

    /**
     * Returns each partition's first offset with a timestamp at or after {@code timeMs}, or its end if there is none.
     *
     * @param reader a reader without partitions, which the caller closes
     * @param starts the offsets to start at
     * @param ends exclusive end offsets for the same partitions, at most their last stable offsets
     */
    public static Map<TopicPartition, Long> find(
            LogReader reader, long timeMs, Map<TopicPartition, Long> starts, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Long> found = new HashMap<>(ends);
        Set<TopicPartition> open = new HashSet<>(starts.keySet());
        open.removeIf(partition -> known(starts, partition) >= known(ends, partition));
        reader.assign(open);
        open.forEach(partition -> reader.seek(partition, known(starts, partition)));
        while (!open.isEmpty()) {
            for (FetchedRecords fetched : reader.poll(POLL)) {
                TopicPartition partition = fetched.partition();
                fetched.records().stream()
                        .filter(record -> record.timestamp() >= timeMs)
                        .mapToLong(LogRecord::offset)
                        .findFirst()
                        .ifPresent(offset -> found.merge(partition, offset, Math::min));
                if (known(found, partition) < known(ends, partition)
                        || fetched.nextOffset() >= known(ends, partition)) {
                    open.remove(partition);
                }
            }
            reader.assign(Set.copyOf(open));
        }
        return found;
    }

    private static long known(Map<TopicPartition, Long> offsets, TopicPartition partition) {
        return Objects.requireNonNull(offsets.get(partition), () -> "the log gave no offset of " + partition);
    }
}
