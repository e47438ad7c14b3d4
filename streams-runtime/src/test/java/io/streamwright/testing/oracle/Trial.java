package io.streamwright.testing.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Produced;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.testing.LogCall;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import io.streamwright.testing.oracle.Batch.Event;
import io.streamwright.testing.oracle.Batch.RowKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One seed: generates a topology, runs it with interruptions, and compares every stream and table with the batch model. */
final class Trial {
    private static final String OUTPUT = "out";
    private static final List<String> TOPICS =
            Stream.concat(Workload.STREAMS.stream(), Workload.TABLES.stream()).toList();

    private final Dice dice;
    private final Path directory;
    private final Workload workload;
    private final RandomStreams streams;
    private final RandomTables tables;
    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> listing = new ArrayList<>();
    private final List<Object> steps = new ArrayList<>();

    Trial(long seed, Path directory) {
        this.dice = new Dice(seed);
        this.directory = directory;
        this.workload = Workload.draw(dice);
        this.streams = new RandomStreams(dice, workload, builder, listing);
        this.tables = new RandomTables(dice, workload, builder, streams, listing);
    }

    void run() throws IOException {
        generate();
        Properties settings = settings();
        Map<String, Integer> partitions =
                TOPICS.stream().collect(Collectors.toMap(topic -> topic, topic -> workload.partitions()));
        try (var driver = new TopologyTestDriver(builder.build(settings), settings, Instant.EPOCH, partitions)) {
            driver.commitByHand();
            int recordsPerCommit = dice.pick(List.of(1, 4, 10, 50));
            for (Workload.Input input : workload.records()) {
                steps.add(input);
                pipe(driver, input.topic(), input.event());
                if (dice.oneIn(15)) {
                    interrupt(driver);
                }
                if (dice.oneIn(recordsPerCommit)) {
                    steps.add("commit");
                    driver.commit();
                }
            }
            closeWindows(driver);
            compare(driver.createOutputTopic(OUTPUT, new StringDeserializer(), new LongDeserializer())
                    .readRecordsToList());
        }
    }

    private void generate() {
        Focus focus = dice.pick(List.of(Focus.values()));
        if (focus == Focus.KEY_CHANGES) {
            streams.rekey(dice.pick(streams.nodes()));
        }
        repeat(focus.streamOperators, streams::grow);
        repeat(focus.aggregations, () -> tables.aggregate(focus == Focus.WINDOWS || dice.oneIn(2)));
        repeat(focus.tableOperators, () -> tables.grow(focus == Focus.WINDOWS));
        tables.addFinalResults();
        streams.nodes().forEach(node -> write(node.name(), node.stream()));
        tables.nodes().forEach(node -> write(node.name(), node.table().toStream()));
    }

    private void repeat(int maxTimes, Runnable step) {
        for (int count = dice.between(maxTimes / 2, maxTimes); count > 0; count--) {
            step.run();
        }
    }

    private static void write(String node, KStream<?, Long> records) {
        records.filterNot(
                        (key, value) -> Workload.isTick(RandomTables.keyOf(key).name()))
                .selectKey((key, value) -> node + " " + RandomTables.keyOf(key))
                .to(OUTPUT, Produced.with(Serdes.String(), Serdes.Long()));
    }

    private Properties settings() {
        Properties settings = new Properties();
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, dice.pick(List.of("all", "none")));
        settings.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, dice.oneIn(3) ? "0" : "10485760");
        if (dice.oneIn(10)) { // opening RocksDB costs more than the rest of a trial
            settings.put("dsl.store.format", dice.pick(List.of("DEFAULT", "HEADERS")));
        } else {
            settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        }
        listing.add("partitions=" + workload.partitions() + " " + settings);
        settings.put(StreamsConfig.STATE_DIR_CONFIG, directory.toString());
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.LongSerde.class);
        return settings;
    }

    private static void pipe(TopologyTestDriver driver, String topic, Event event) {
        driver.createInputTopic(topic, new StringSerializer(), new LongSerializer())
                .pipeInput(event.key(), event.value(), event.timestamp());
    }

    private void interrupt(TopologyTestDriver driver) throws IOException {
        Interruption interruption = dice.pick(List.of(Interruption.values()));
        steps.add(interruption);
        switch (interruption) {
            case ABORT -> driver.abort();
            case LOST_COMMIT_RESPONSE ->
                driver.faults().at(LogCall.COMMIT).afterItTookEffect().fail(() -> new TimeoutException("no response"));
            case CRASH, LOST_STATE -> {
                driver.crash();
                if (interruption == Interruption.LOST_STATE) {
                    MoreFiles.deleteDirectoryContents(directory, RecursiveDeleteOption.ALLOW_INSECURE);
                }
                driver.restart();
            }
        }
    }

    /** An operator that delays results also delays a tick until the next one. */
    private void closeWindows(TopologyTestDriver driver) {
        driver.commit();
        for (int number = 1; number <= tables.delays() + 1; number++) {
            for (Event tick : workload.ticks(number)) {
                TOPICS.forEach(topic -> pipe(driver, topic, tick));
            }
            driver.commit();
        }
    }

    private void compare(List<TestRecord<String, Long>> output) {
        for (RandomStreams.Node node : streams.nodes()) {
            assertThat(eventsOf(node.name(), output))
                    .as(node.name())
                    .containsExactlyInAnyOrderElementsOf(node.expected());
        }
        for (RandomTables.Node node : tables.nodes()) {
            List<Event> updates = eventsOf(node.name(), output);
            assertThat(rows(Batch.latest(updates)))
                    .as(node.name())
                    .containsExactlyInAnyOrderElementsOf(rows(node.expected()));
            if (node.kind() == RandomTables.Kind.FINAL) {
                assertThat(updates.stream()
                                .filter(update -> update.value() != null)
                                .map(Event::key))
                        .as("final results of " + node.name())
                        .doesNotHaveDuplicates();
            }
        }
    }

    private static List<Event> eventsOf(String node, List<TestRecord<String, Long>> output) {
        return output.stream()
                .filter(record -> record.key().startsWith(node + " "))
                .map(record -> new Event(record.key().substring(node.length() + 1), record.value(), record.timestamp()))
                .toList();
    }

    private static List<String> rows(Map<RowKey, Long> table) {
        return table.entrySet().stream().map(Object::toString).sorted().toList();
    }

    /** Returns the topology, the settings and the steps so far. */
    @Override
    public String toString() {
        return String.join("\n", listing) + "\n" + steps;
    }

    /** The largest numbers of operators. Errors need several related operators, which an even mix rarely brings together. */
    private enum Focus {
        KEY_CHANGES(6, 4, 1),
        WINDOWS(1, 3, 7),
        TABLES(0, 1, 9),
        MIXED(4, 3, 5);

        private final int streamOperators;
        private final int aggregations;
        private final int tableOperators;

        Focus(int streamOperators, int aggregations, int tableOperators) {
            this.streamOperators = streamOperators;
            this.aggregations = aggregations;
            this.tableOperators = tableOperators;
        }
    }

    private enum Interruption {
        ABORT,
        LOST_COMMIT_RESPONSE,
        CRASH,
        LOST_STATE
    }
}
