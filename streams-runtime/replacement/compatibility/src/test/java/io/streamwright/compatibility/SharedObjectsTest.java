package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.To;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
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
    void appConfigs_holdParsedValuesAndDefaults() {
        Map<String, Object> seen = new HashMap<>();
        var builder = new StreamsBuilder();
        builder.stream("in", strings).process(() -> new Processor<String, String, Void, Void>() {
            @Override
            public void init(ProcessorContext<Void, Void> context) {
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
