package io.streamwright.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.To;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.processor.api.RecordMetadata;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which calls change an object that the program keeps, and what a processor is given. */
@Tag("both-libraries")
@SuppressWarnings("deprecation") // programs still use these members
final class SharedObjectsTest {
    private final Consumed<String, String> strings = Consumed.with(Serdes.String(), Serdes.String());

    @Test
    void variantsOfAConsumed_leaveItUnchanged() {
        Consumed<String, String> shared = Consumed.as("source");

        shared.withName("other");
        shared.withKeySerde(Serdes.String());
        shared.withValueSerde(Serdes.String());
        shared.withTimestampExtractor((record, time) -> 0);
        shared.withOffsetResetPolicy(Topology.AutoOffsetReset.LATEST);

        assertThat(shared).isEqualTo(Consumed.as("source"));
    }

    @Test
    void timestampOfATo_changesIt() {
        To to = To.all();

        assertThat(to.withTimestamp(5)).isSameAs(to).isNotEqualTo(To.all());
    }

    @Test
    void nullsInSourcesAndSinks_goThroughTheSerdes() {
        Serde<String> marking = Serdes.serdeFrom(
                (topic, text) -> (text == null ? "written null" : text).getBytes(UTF_8),
                (topic, bytes) -> bytes == null ? "read null" : new String(bytes, UTF_8));
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), marking)).to("out", Produced.with(marking, marking));

        try (var driver = new TopologyTestDriver(builder.build())) {
            driver.createInputTopic("in", new StringSerializer(), new StringSerializer())
                    .pipeInput(null, (String) null);

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readKeyValue())
                    .isEqualTo(KeyValue.pair("written null", "read null"));
        }
    }

    @Test
    void punctuation_hasMetadataWithoutATopic_andUnknownNamesAreStreamsExceptions() {
        List<Object> seen = new ArrayList<>();
        var builder = new StreamsBuilder();
        builder.stream("in", strings).process(() -> new Processor<String, String, String, String>() {
            @Override
            public void init(ProcessorContext<String, String> context) {
                context.schedule(Duration.ofSeconds(1), PunctuationType.WALL_CLOCK_TIME, time -> {
                    RecordMetadata metadata = context.recordMetadata().orElseThrow();
                    Collections.addAll(seen, metadata.topic(), metadata.partition(), metadata.offset());
                    seen.add(catchThrowable(() -> context.getStateStore("none")).getClass());
                    seen.add(catchThrowable(() -> context.forward(new Record<>("k", "v", time), "none"))
                            .getClass());
                });
            }

            @Override
            public void process(Record<String, String> record) {}
        });

        try (var driver = new TopologyTestDriver(builder.build())) {
            driver.advanceWallClockTime(Duration.ofSeconds(1));
        }

        assertThat(seen).containsExactly(null, -1, -1L, StreamsException.class, StreamsException.class);
    }

    @Test
    void appConfigs_holdParsedValuesAndDefaults() {
        Map<String, Object> seen = new HashMap<>();
        var builder = new StreamsBuilder();
        builder.stream("in", strings).process(() -> new Processor<String, String, Void, Void>() {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
                context.appConfigs().put("custom", "changed in a copy");
                seen.putAll(context.appConfigs());
            }

            @Override
            public void process(Record<String, String> record) {}
        });
        var settings = new Properties();
        settings.put("max.task.idle.ms", "7");
        settings.put("custom", "8");

        new TopologyTestDriver(builder.build(), settings).close();

        assertThat(seen)
                .containsEntry("max.task.idle.ms", 7L)
                .containsEntry("num.standby.replicas", 0)
                .containsEntry("custom", "8");
    }
}
