package io.streamwright.testing.oracle;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.KStream;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.FetchedRecords;
import io.streamwright.log.simulated.Partition;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.runtime.Violation;
import io.streamwright.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.BiConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.Serdes;

/**
 * Another team's application on the inputs of {@link Accounts} and {@link Catalog}, which never fails. The simulated cluster has
 * only one group, so it runs in a test driver, on the committed records in the order in which they appeared.
 */
final class Neighbour {
    static final String UNHARMED = "another application on the same inputs equals the batch computation";
    static final String PRIVATE = "the inputs have only the records of their producers";

    private static final List<String> INPUTS = List.of(Accounts.INPUT, Catalog.PRICES, Catalog.ORDERS);
    private static final String SUMS = "sums";

    private final SimulatedApp app;
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final List<Map.Entry<String, LogRecord>> consumed = new ArrayList<>();
    private int produced;

    Neighbour(SimulatedApp app) {
        this.app = app;
    }

    /** Writes records of the inputs' producers. */
    void produce(List<ProducerRecord<String, Long>> records) {
        consume();
        app.write(records);
        produced += records.size();
    }

    private void consume() {
        for (Partition partition : app.cluster().partitions()) {
            String topic = partition.name().topic();
            if (INPUTS.contains(topic)) {
                FetchedRecords fetched =
                        partition.read(positions.getOrDefault(partition.name(), 0L), Integer.MAX_VALUE);
                fetched.records().forEach(record -> consumed.add(Map.entry(topic, record)));
                positions.put(partition.name(), fetched.nextOffset());
            }
        }
    }

    void check(Accounts accounts, Catalog catalog) {
        consume();
        List<TestRecord<String, Long>> output = process();
        Catalog.require(UNHARMED, SUMS, output, accounts.paid());
        catalog.check(output);
        if (consumed.size() != produced) {
            throw new Violation(PRIVATE, INPUTS + " have " + consumed.size() + " records, not " + produced);
        }
    }

    private List<TestRecord<String, Long>> process() {
        List<TestRecord<String, Long>> output = new ArrayList<>();
        BiConsumer<String, KStream<String, Long>> collect = (node, updates) ->
                updates.foreach((key, value) -> output.add(new TestRecord<>(node + " " + key, value, Instant.EPOCH)));
        var builder = new StreamsBuilder();
        collect.accept(
                SUMS,
                builder.<String, Long>stream(Accounts.INPUT)
                        .groupByKey()
                        .reduce(Long::sum)
                        .toStream());
        Catalog.addTo(builder, () -> true, collect);

        var settings = new Properties();
        settings.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        settings.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.LongSerde.class);
        settings.put(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, InMemoryDslStoreSuppliers.class);
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            driver.commitByHand();
            for (Map.Entry<String, LogRecord> next : consumed) {
                LogRecord record = next.getValue();
                driver.createInputTopic(next.getKey(), new ByteArraySerializer(), new ByteArraySerializer())
                        .pipeInput(record.key(), record.value(), record.timestamp());
            }
            driver.commit();
        }
        return output;
    }
}
