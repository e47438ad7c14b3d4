package io.streamwright.testing;

import com.google.common.collect.Lists;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Maps the offsets of the test driver's input partitions to the gap-free offsets 0, 1, 2 that a test expects. The log's
 * own offsets have gaps, because a commit marker follows every piped record. Other partitions keep their offsets.
 * Confined to the driver's thread.
 */
final class InputOffsets {

    private final Predicate<String> isInput;
    private final Map<TopicPartition, List<Entry>> entries = new HashMap<>();

    InputOffsets(Predicate<String> isInput) {
        this.isInput = isInput;
    }

    /**
     * Assigns the next gap-free offset to the committed record at {@code logOffset}. Does nothing unless the partition
     * is an input.
     *
     * @param timestamp the timestamp that the application should see; a test may pipe a negative one, which the log
     *     cannot store
     */
    void add(TopicPartition partition, long logOffset, long timestamp) {
        if (isInput.test(partition.topic())) {
            of(partition).add(new Entry(logOffset, timestamp, false));
        }
    }

    private List<Entry> of(TopicPartition partition) {
        return entries.computeIfAbsent(partition, _ -> new ArrayList<>());
    }

    /**
     * Converts an offset of the log to the gap-free offset that the application sees, which for an input partition is
     * the number of committed records before it.
     */
    long fromLog(TopicPartition partition, long logOffset) {
        if (!isInput.test(partition.topic())) {
            return logOffset;
        }
        int found = Collections.binarySearch(Lists.transform(of(partition), Entry::logOffset), logOffset);
        return found >= 0 ? found : -found - 1;
    }

    /**
     * Returns fetched input records as the application should see them: with gap-free offsets and the timestamps that
     * the test gave, and without the records that are skipped because they failed.
     */
    FetchedRecords fromLog(FetchedRecords fetched) {
        TopicPartition partition = fetched.partition();
        if (!isInput.test(partition.topic())) {
            return fetched;
        }
        List<LogRecord> records = new ArrayList<>();
        for (LogRecord record : fetched.records()) {
            int offset = (int) fromLog(partition, record.offset());
            Entry entry = of(partition).get(offset);
            if (!entry.skipped()) {
                records.add(new LogRecord(offset, entry.timestamp(), record.key(), record.value(), record.headers()));
            }
        }
        return new FetchedRecords(partition, records, fromLog(partition, fetched.nextOffset()));
    }

    /**
     * Converts a gap-free offset, as the application sees it, to the offset of the log, which also counts commit
     * markers.
     */
    long toLog(TopicPartition partition, long offset) {
        return offset == 0 || !isInput.test(partition.topic())
                ? offset
                : of(partition).get((int) offset - 1).logOffset() + 1;
    }

    /**
     * Marks the record that a task would process next from these offsets as skipped, so that later polls omit it.
     * Returns false if there is none.
     */
    boolean skipNext(Map<TopicPartition, Long> positions) {
        List<Entry> earliest = null;
        int index = 0;
        for (Map.Entry<TopicPartition, Long> position : positions.entrySet()) {
            List<Entry> all = of(position.getKey());
            int next = position.getValue().intValue();
            while (next < all.size() && all.get(next).skipped()) {
                next++;
            }
            if (next < all.size()
                    && (earliest == null
                            || all.get(next).timestamp() < earliest.get(index).timestamp())) {
                earliest = all;
                index = next;
            }
        }
        if (earliest == null) {
            return false;
        }
        Entry failed = earliest.get(index);
        earliest.set(index, new Entry(failed.logOffset(), failed.timestamp(), true));
        return true;
    }

    private record Entry(long logOffset, long timestamp, boolean skipped) {}
}
