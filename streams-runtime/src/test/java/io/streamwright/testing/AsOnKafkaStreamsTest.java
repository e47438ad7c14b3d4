package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.processor.StateStoreContext;
import io.streamwright.processor.To;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.store.rocksdb.StoreTableConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.IndexType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Statistics;
import org.rocksdb.VectorMemTableConfig;
import org.rocksdb.WriteBufferManager;

/** Programs that have the same outcome on Kafka Streams and on the replacement jars. */
@KafkaNames.BothLibraries
final class AsOnKafkaStreamsTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private final List<Object> seen = new ArrayList<>();

    AsOnKafkaStreamsTest() {
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
    }

    @ParameterizedTest
    @CsvSource({
        "timestamp, 7",
        "topic, in",
        "partition, 0",
        "offset, 0",
        "taskId, 0_0",
        "currentNode.name, step",
        "recordContext.timestamp, 7",
        "recordMetadata.get.topic, in",
        "recordMetadata.get.timestamp, 7"
    })
    void contextIsReadByReflection_describesTheRecord(String expression, String expected) {
        process(context -> seen.add(evaluate(context, expression)));

        run();

        assertThat(seen).singleElement().hasToString(expected);
    }

    private static Object evaluate(Object root, String expression) {
        Object value = root;
        for (String getter : expression.split("\\.", -1)) {
            try {
                value = value.getClass().getMethod(getter).invoke(value);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return value;
    }

    @Test
    void contextIsCastToTheOtherContextTypes_forwardsWithHeaders() {
        process(context -> {
            var old = (io.streamwright.processor.ProcessorContext) context;
            old.headers().add("added", null);
            old.forward("a", ((StateStoreContext) context).taskId().toString());
            old.forward("b", "later", To.all().withTimestamp(9));
        });

        Headers headers = new RecordHeaders().add("added", null);
        assertThat(run())
                .map(record -> List.of(record.key(), record.value(), record.headers(), record.timestamp()))
                .containsExactly(List.of("a", "0_0", headers, 7L), List.of("b", "later", headers, 9L));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shared memory",
                "own filter",
                "same cache",
                "no cache",
                "hash index",
                "vector memtable",
                "statistics",
                "bulk load"
            })
    void configSetter_storesWork(String recipe) {
        settings.put("rocksdb.config.setter", Setter.class);
        settings.put("recipe", recipe);
        builder.table("in", Materialized.as("first"))
                .filter((key, value) -> true, Materialized.as("second"))
                .toStream()
                .to("out");

        assertThat(run()).hasSize(1);
    }

    public static final class Setter implements RocksDBConfigSetter {
        private static Cache shared;
        private static WriteBufferManager buffers;

        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            var table = (StoreTableConfig) options.tableFormatConfig();
            assertThat(table.filterPolicy().isOwningHandle()).isTrue();
            switch ((String) configs.get("recipe")) {
                case "shared memory" -> {
                    if (shared == null) {
                        shared = new LRUCache(8 << 20);
                        buffers = new WriteBufferManager(4 << 20, shared);
                    }
                    table.blockCache().close();
                    table.setBlockCache(shared);
                    options.setWriteBufferManager(buffers);
                }
                case "own filter" -> {
                    table.filterPolicy().close();
                    table.setFilterPolicy(new BloomFilter(12));
                }
                case "same cache" -> table.setBlockCache(Objects.requireNonNull(table.blockCache()));
                case "no cache" -> table.setNoBlockCache(true);
                case "hash index" -> {
                    options.useFixedLengthPrefixExtractor(1);
                    table.setIndexType(IndexType.kHashSearch);
                }
                case "vector memtable" ->
                    options.setAllowConcurrentMemtableWrite(false).setMemTableConfig(new VectorMemTableConfig());
                case "statistics" -> {
                    try (var statistics = new Statistics()) {
                        options.setStatistics(statistics);
                    }
                }
                default -> options.prepareForBulkLoad().setIncreaseParallelism(2);
            }
            options.setTableFormatConfig(table);
        }

        @Override
        public void close(String store, Options options) {
            ((StoreTableConfig) options.tableFormatConfig()).filterPolicy().close();
        }
    }

    private void process(Consumer<ProcessorContext<String, String>> action) {
        builder.<String, String>stream("in")
                .process(
                        () -> new ContextualProcessor<String, String, String, String>() {
                            @Override
                            public void process(Record<String, String> record) {
                                action.accept(context());
                            }
                        },
                        Named.as("step"))
                .to("out");
    }

    private List<TestRecord<String, String>> run() {
        try (var driver = new TopologyTestDriver(builder.build(), settings)) {
            input(driver).pipeInput("k", "v", 7);
            return output(driver).readRecordsToList();
        }
    }

    private static TestInputTopic<String, String> input(TopologyTestDriver driver) {
        return driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
    }

    private static TestOutputTopic<String, String> output(TopologyTestDriver driver) {
        return driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer());
    }
}
