package io.streamwright.examples.handlers;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;

/** Counts the readings of each sensor: one task for each partition, each with a store and a transaction of its own. */
final class CountTopology {
    static final String APPLICATION_ID = "handlers";
    /** Readings, keyed by sensor. */
    static final String READINGS = "readings";
    /** The running count after each reading, keyed by sensor. */
    static final String COUNTS = "counts";

    static final List<String> TOPICS = List.of(READINGS, COUNTS);
    static final String STORE = "sensors";
    static final int TASKS = 2;

    private CountTopology() {}

    /** Returns the topology, whose stream threads report each reading that they count. */
    static Topology topology(Consumer<Step> observer) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.addStateStore(
                Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), Serdes.String(), Serdes.Long()));
        builder.stream(READINGS, Consumed.with(Serdes.String(), Serdes.Long()))
                .process(() -> new Counter(observer), Named.as("count"), STORE)
                .to(COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    static Properties settings(String logAddress, Path stateDirectory) {
        Properties settings = new Properties();
        settings.put(StreamsConfig.APPLICATION_ID_CONFIG, APPLICATION_ID);
        settings.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, logAddress);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, stateDirectory.toString());
        settings.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, TASKS);
        settings.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 20);
        settings.put(StreamsConfig.ERRORS_SKIP_SCOPE_CONFIG, StreamsConfig.ERRORS_SKIP_SCOPE_RECORD);
        return settings;
    }

    /** Returns the task id for a partition. */
    static String task(int partition) {
        return "0_" + partition;
    }

    /** Returns the transactional id of the task of a partition. */
    static String writer(int partition) {
        return APPLICATION_ID + "-" + task(partition);
    }

    /** A task's positions before and after one reading, whether or not they are ever committed. */
    record Step(int partition, Position from, Position to) {}

    private static final class Counter extends ContextualProcessor<String, Long, String, Long> {
        private final Consumer<Step> observer;

        Counter(Consumer<Step> observer) {
            this.observer = observer;
        }

        @Override
        public void process(Record<String, Long> reading) {
            KeyValueStore<String, Long> counts = context().getStateStore(STORE);
            long count = Objects.requireNonNullElse(counts.get(reading.key()), 0L);
            counts.put(reading.key(), count + 1);
            context().forward(reading.withValue(count + 1));

            long offset = context().recordMetadata().orElseThrow().offset();
            observer.accept(new Step(
                    context().taskId().partition(), new Position(offset, count), new Position(offset + 1, count + 1)));
        }
    }
}
