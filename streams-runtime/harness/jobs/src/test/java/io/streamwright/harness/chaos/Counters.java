package io.streamwright.harness.chaos;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/** An instance that repartitions its input by value, and counts each value in a row. Every record has one output. */
final class Counters {
    static final String INPUT = "events";
    static final String OUTPUT = "counted";
    static final String STORE = "counts";

    /** A row is deleted when it reaches this count. */
    static final int MODULUS = 11;

    /** A value with this prefix adds a block of rows instead, which is the cheapest way to a large state. */
    static final String BLOCK = "block-";

    static final int BLOCK_ROWS = 1_000;

    private Counters() {}

    /** The arguments are settings as name=value. */
    public static void main(String[] arguments) {
        create(Stream.of(arguments)
                        .map(setting -> setting.split("=", 2))
                        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1])))
                .runUntilShutdown();
    }

    static StreamsApp create(Map<String, String> settings) {
        Serde<String> text = Serdes.String();
        var builder = new StreamsBuilder();
        builder.addStateStore(Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), text, text));
        builder.stream(INPUT, Consumed.with(text, text))
                .selectKey((id, row) -> row)
                .repartition(Repartitioned.with(text, text).withName("rows"))
                .process(Counter::new, STORE)
                .to(OUTPUT, Produced.with(text, text));
        return new StreamsApp(builder.build(), new StreamsConfig(settings));
    }

    static String repartitionTopic(String applicationId) {
        return applicationId + "-rows-repartition";
    }

    private static final class Counter extends ContextualProcessor<String, String, String, String> {
        @Override
        public void process(Record<String, String> record) {
            KeyValueStore<String, String> store = context().getStateStore(STORE);
            String row = record.key();
            if (row.startsWith(BLOCK)) {
                IntStream.range(0, BLOCK_ROWS).forEach(index -> store.put(row + "/" + index, "1"));
            } else {
                int count = Integer.parseInt(Objects.requireNonNullElse(store.get(row), "0")) + 1;
                store.put(row, count == MODULUS ? null : Integer.toString(count));
            }
            context().forward(record);
        }
    }
}
