package io.streamwright.transaction;

import io.streamwright.log.LogRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Picks a few of the rows that a task writes to some topics: the first ones, and then two each time that their number doubles.
 *
 * <p>Confined to the task's thread.
 */
public final class RowPicker {
    private final Map<String, Topic> topics = new HashMap<>();
    private final Map<Topic, List<LogRecord>> picked = new LinkedHashMap<>();

    /** Takes the readers by topic. Each gets the rows of a transaction, and the number of the last one in this task. */
    public RowPicker(Map<String, ObjLongConsumer<List<LogRecord>>> byTopic) {
        byTopic.forEach((topic, reader) -> topics.put(topic, new Topic(reader)));
    }

    public void offer(String name, long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        Topic topic = topics.get(name);
        if (topic == null || value == null) {
            return;
        }
        long number = topic.rows++;
        // Two in a row, because some stores alternate between entries of an index and values.
        if (Long.bitCount(number / 2) <= 1) {
            var row = new LogRecord(-1, timestamp, key == null ? null : key.clone(), value.clone(), headers.clone());
            picked.computeIfAbsent(topic, _ -> new ArrayList<>()).add(row);
            topic.lastPicked = number;
        }
    }

    /** Passes the picked rows to their readers. Call it between records, since a deserializer may reuse its objects. */
    public void deliver() {
        picked.forEach((topic, rows) -> topic.reader.accept(rows, topic.lastPicked));
        picked.clear();
    }

    private static final class Topic {
        private final ObjLongConsumer<List<LogRecord>> reader;
        private long rows;
        private long lastPicked;

        Topic(ObjLongConsumer<List<LogRecord>> reader) {
            this.reader = reader;
        }
    }
}
