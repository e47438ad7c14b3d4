package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.TaskLayout;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerdes;
import io.streamwright.processor.ProcessorContext;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.topology.Blueprint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rescale hashes the keys of a store without the bytes that its partitioning names. */
final class KeyPathsTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Serde<Windowed<String>> KEYS =
            WindowedSerdes.timeWindowedSerdeFrom(String.class, HOUR.toMillis());

    private final StreamsBuilder builder = new StreamsBuilder();
    private final KTable<Windowed<String>, String> hours = builder.<String, String>stream("orders")
            .groupByKey()
            .windowedBy(TimeWindows.ofSizeWithNoGrace(HOUR))
            .reduce(String::concat, Materialized.as("hours"));

    @TempDir
    private Path directory;

    @Test
    void transformerReadsAWindowStore_itsKeysHaveNoWindow() {
        builder.<String, String>table("customers")
                .transformValues(Unchanged::new, "hours")
                .mapValues(value -> value, Materialized.as("rows"));

        assertThat(windowBytesOfRows()).isZero();
    }

    @Test
    void leftTableOfAForeignKeyJoinHasWindows_resultsLeaveThemOut() {
        hours.join(
                builder.<String, String>table("customers"),
                (String customer) -> customer,
                (order, _) -> order,
                Materialized.as("rows"));

        assertThat(windowBytesOfRows()).isEqualTo(Long.BYTES);
    }

    @Test
    void topicIsWrittenWithASerdeOfWindows_leavesThemOut() {
        readBack(KEYS);

        assertThat(windowBytesOfRows()).isEqualTo(Long.BYTES);
    }

    @Test
    void topicIsWrittenWithAnotherSerde_leavesNothingOut() {
        readBack(Serdes.serdeFrom((topic, key) -> KEYS.serializer().serialize(topic, key), KEYS.deserializer()));

        assertThat(windowBytesOfRows()).isZero();
    }

    private void readBack(Serde<Windowed<String>> writtenWith) {
        hours.toStream().to("windows", Produced.keySerde(writtenWith));
        builder.table("windows", Consumed.with(KEYS, Serdes.String()), Materialized.as("rows"));
    }

    private int windowBytesOfRows() {
        try (var harness = new AppHarness(directory)) {
            List.of("orders", "customers", "windows").forEach(topic -> harness.createTopic(topic, 3));
            Blueprint topology = builder.build().blueprint();
            var config = new StreamsConfig(harness.settings());
            TaskLayout layout = LayoutResolver.resolve(
                    topology, "app", new TopicSetup(harness.log(), false, 1), InternalTopicSettings.of(config));
            return Declaration.of(topology, layout, config)
                    .paths()
                    .ofStore("rows")
                    .windowBytes();
        }
    }

    private static final class Unchanged implements ValueTransformerWithKey<String, String, String> {
        @Override
        public void init(ProcessorContext context) {}

        @Override
        public String transform(String key, String value) {
            return value;
        }

        @Override
        public void close() {}
    }
}
