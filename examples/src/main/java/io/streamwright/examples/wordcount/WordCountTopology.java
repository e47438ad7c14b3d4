package io.streamwright.examples.wordcount;

import com.google.common.primitives.Longs;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.state.KeyValueStore;
import java.util.List;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;

/** The word count topology. */
final class WordCountTopology {
    static final String APPLICATION_ID = "word-count";
    /** Lines of text in UTF-8, without a key. */
    static final String LINES = "lines";
    /** Count updates, keyed by word. */
    static final String COUNTS = "counts";

    static final List<String> TOPICS = List.of(LINES, COUNTS);

    /** A data directory from an earlier version may hold records with the word as their value. Each counts once. */
    static final Serde<Long> PARTIAL_COUNT = Serdes.serdeFrom(
            new LongSerializer(), (_, bytes) -> Words.isLetter(bytes[0]) ? 1L : Longs.fromByteArray(bytes));

    private WordCountTopology() {}

    static Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(LINES, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .process(PartialCounts::new)
                .groupByKey(Grouped.with(Serdes.String(), PARTIAL_COUNT))
                .reduce(
                        Long::sum,
                        Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("words")
                                .withValueSerde(Serdes.Long()))
                .toStream()
                .to(COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }
}
