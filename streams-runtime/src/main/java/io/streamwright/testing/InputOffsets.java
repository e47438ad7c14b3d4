package io.streamwright.testing;

import com.google.common.collect.Lists;
import io.streamwright.log.FetchedRecords;
import io.streamwright.log.LogRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/**
 * Numbers the committed records of each input partition 0, 1, 2, as a test expects. On the log, every piped record is
 * followed by a commit marker. Other partitions keep their offsets. Confined to the driver's thread.
 */
final class InputOffsets {

    private final Predicate<String> isInput;
    private final Map<TopicPartition, List<Entry>> entries = new HashMap<>();

    InputOffsets(Predicate<String> isInput) {
        this.isInput = isInput;
    }

    /** Notes the next committed record, with its timestamp as piped, which may be negative. */
    void add(TopicPartition partition, long logOffset, long timestamp) {
        if (isInput.test(partition.topic())) {
            of(partition).add(new Entry(logOffset, timestamp, false));
        }
    }

    private List<Entry> of(TopicPartition partition) {
        return entries.computeIfAbsent(partition, any -> new ArrayList<>());
    }

    /** Returns the number of records before an offset of the log. */
    long fromLog(TopicPartition partition, long logOffset) {
        if (!isInput.test(partition.topic())) {
            return logOffset;
        }
        int found = Collections.binarySearch(Lists.transform(of(partition), Entry::logOffset), logOffset);
        return found >= 0 ? found : -found - 1;
    }

    /** Returns records with their numbers and piped timestamps, without the skipped ones. */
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

    /** Returns the offset of the log that follows this many records. */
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
