package io.streamwright.examples.wordcount;

import com.google.common.collect.Comparators;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicReader;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The latest committed count of each word. */
record WordCounts(Map<String, Long> byWord) {
    WordCounts {
        byWord = Collections.unmodifiableMap(byWord); // only read() creates one
    }

    /** Reads all committed records of a topic of counts. */
    static WordCounts read(LogClient log, String topic) {
        Map<String, Long> counts = new HashMap<>();
        try (TopicReader<String, Long> reader =
                TopicReader.open(log, topic, new StringDeserializer(), new LongDeserializer())) {
            for (ConsumerRecord<String, Long> record : reader.readAll()) {
                counts.put(record.key(), record.value());
            }
        }
        return new WordCounts(counts);
    }

    /** Returns how many words were counted. */
    long total() {
        return byWord.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the most frequent words. Ties are in reverse alphabetical order, as with {@code sort -rn}. */
    List<Map.Entry<String, Long>> top(int limit) {
        Comparator<Map.Entry<String, Long>> order =
                Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey());
        return byWord.entrySet().stream().collect(Comparators.greatest(limit, order));
    }
}
