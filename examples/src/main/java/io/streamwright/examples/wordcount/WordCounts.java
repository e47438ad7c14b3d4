package io.streamwright.examples.wordcount;

import com.google.common.collect.Comparators;
import io.streamwright.examples.Topics;
import io.streamwright.log.LogClient;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;

/** The latest committed count of each word. */
record WordCounts(Map<String, Long> byWord) {
    WordCounts {
        byWord = Collections.unmodifiableMap(byWord); // only read() creates one
    }

    /** Reads all committed records of a topic of counts. */
    static WordCounts read(LogClient log, String topic) {
        return new WordCounts(Topics.lastValues(log, topic, Serdes.String(), Serdes.Long()));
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
