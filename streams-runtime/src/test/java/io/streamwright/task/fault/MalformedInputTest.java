package io.streamwright.task.fault;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueExceptionHandler;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fault of one record reaches a handler, a fault of the program stops it, and each discarded record is counted. */
final class MalformedInputTest {
    record Dated(Instant at) {}

    private static final Serde<Dated> WITHOUT_MODULE = new JsonSerde<>(Dated.class, new ObjectMapper());
    private static final TimestampExtractor AT = (record, time) -> (Integer) ((Map<?, ?>) record.value()).get("at");

    private final StreamsBuilder builder = new StreamsBuilder();
    private final Properties settings = new Properties();
    private TopologyTestDriver driver;

    @AfterEach
    void close() {
        driver.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"item\":\"tea\"}", "{\"at\":\"noon\"}"})
    void extractorThrows_recordBecomesADeadLetter(String json) {
        maps(AT).mapValues(Object::toString).to("out");
        startWithDeadLetters();

        pipe(json);
        pipe("{\"at\":5}");

        assertThat(values("dead")).containsExactly(json);
        assertThat(values("out")).containsExactly("{at=5}");
        assertThat(drops()).isEqualTo(Map.of("processing", 1L));
    }

    @Test
    void extractorThrowsWithTheDefaultHandler_messageNamesExtractorAndSetting() {
        maps(AT).foreach((key, value) -> {});
        start();

        assertThatThrownBy(() -> pipe("{}"))
                .hasMessageContainingAll("offset=0", "timestamp extractor", "processing.exception.handler")
                .hasCauseInstanceOf(NullPointerException.class);
    }

    @Test
    void extractorCastsTheValueToAnotherType_stopsDespiteTheHandler() {
        maps((record, time) -> (Long) record.value()).foreach((key, value) -> {});
        startWithDeadLetters();

        assertThatThrownBy(() -> pipe("{}")).hasMessageContaining("right serdes");
    }

    @Test
    void operatorCastsAFieldToAnotherType_recordBecomesADeadLetter() {
        maps(AT).mapValues(sale -> (String) ((Map<?, ?>) sale).get("item")).to("out");
        startWithDeadLetters();

        pipe("{\"at\":5,\"item\":7}");

        assertThat(values("dead")).hasSize(1);
    }

    @Test
    void negativeTimestamp_isCounted() {
        maps(AT).foreach((key, value) -> {});
        start();

        pipe("{\"at\":-1}");

        assertThat(drops()).isEqualTo(Map.of("timestamp", 1L));
        assertThat(droppedRecords()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"source", "store", "sink"})
    void serdeWithoutItsModule_stopsDespiteTheHandlers(String place) {
        switch (place) {
            case "source" ->
                builder.stream("in", Consumed.with(Serdes.String(), WITHOUT_MODULE))
                        .foreach((key, value) -> {});
            case "store" -> dates().toTable(Materialized.as("dates", Serdes.String(), WITHOUT_MODULE));
            default -> dates().to("out", Produced.with(Serdes.String(), WITHOUT_MODULE));
        }
        startWithDeadLetters();

        assertThatThrownBy(() -> pipe("{\"at\":\"2026-01-01T00:00:00Z\"}"))
                .hasMessageContainingAll("jackson-datatype-jsr310", "is not called");
    }

    @Test
    void textInAJsonTopic_messageNamesTypeRecordAndHandler() {
        builder.stream("in", Consumed.with(Serdes.String(), WITHOUT_MODULE)).foreach((key, value) -> {});
        start();

        assertThatThrownBy(() -> pipe("oops"))
                .hasMessageContainingAll(
                        "MalformedInputTest$Dated",
                        "topic=in partition=0 offset=0",
                        "malformed at line 1, column 1",
                        "deserialization.exception.handler",
                        "errors.dead.letter.queue.topic.name")
                .hasMessageNotContainingAny("Lambda", "REDACTED", "oops");
    }

    @Test
    void recordsThatOperatorsDiscard_areCountedByReason() {
        KStream<String, String> in = builder.stream("in");
        in.filter((key, value) -> false);
        in.split().branch((key, value) -> false).noDefaultBranch();
        in.distinct(Duration.ofHours(1));
        in.join(builder.<String, String>globalTable("rows"), (key, value) -> key, (value, row) -> value);
        in.groupBy((key, value) -> (String) null).count();
        in.to("out", Produced.streamPartitioner((topic, key, value, partitions) -> Optional.of(Set.of())));
        builder.stream("numbers", Consumed.with(Serdes.String(), Serdes.Long())).foreach((key, value) -> {});
        startWithDeadLetters();

        pipe("a");
        pipe("a");
        driver.createInputTopic(
                        "numbers", new StringSerializer(), Serdes.ByteArray().serializer())
                .pipeInput("k", "one".getBytes(UTF_8));

        assertThat(drops())
                .isEqualTo(Map.of(
                        "filtered",
                        4L,
                        "duplicate",
                        1L,
                        "unmatched",
                        2L,
                        "incomplete",
                        2L,
                        "unrouted",
                        2L,
                        "deserialization",
                        1L));
        assertThat(droppedRecords()).isEqualTo(5);
    }

    private KStream<String, Object> maps(TimestampExtractor extractor) {
        return builder.stream(
                "in",
                Consumed.with(Serdes.String(), new JsonSerde<>(Object.class)).withTimestampExtractor(extractor));
    }

    private KStream<String, Dated> dates() {
        return builder.stream("in").map((key, value) -> KeyValue.pair("k", new Dated(Instant.EPOCH)));
    }

    private void startWithDeadLetters() {
        settings.put("deserialization.exception.handler", LogAndContinueExceptionHandler.class);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        settings.put("errors.dead.letter.queue.topic.name", "dead");
        start();
    }

    private void start() {
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", "unused:1");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        driver = new TopologyTestDriver(builder.build(), settings);
    }

    private void pipe(String value) {
        driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                .pipeInput("k", value);
    }

    private List<String> values(String topic) {
        return driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                .readValuesToList();
    }

    private Map<String, Long> drops() {
        Map<String, Long> drops = new TreeMap<>();
        driver.metrics().forEach((name, metric) -> {
            if (name.name().equals("operator-drops-total")) {
                drops.merge(name.tags().get("reason"), ((Number) metric.metricValue()).longValue(), Long::sum);
            }
        });
        return drops;
    }

    private long droppedRecords() {
        return driver.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("dropped-records-total"))
                .mapToLong(metric -> ((Number) metric.getValue().metricValue()).longValue())
                .sum();
    }
}
