package io.streamwright.shadow;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.SimulatedApp;
import io.streamwright.state.Stores;
import io.streamwright.topology.ShadowTopics;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a shadow do not change the order of a task's inputs. */
final class ShadowInputOrderTest {
    @Test
    void originalLagsBehindARepartition_shadowWaitsForTheRowsOfItsJoin(@TempDir Path directory) {
        try (var original = new SimulatedApp(join(), new Properties(), directory, 1);
                SimulatedApp shadow = original.addApplication(
                        "shadow", join(), Map.of(StreamsConfig.SHADOW_OF_CONFIG, original.id()))) {
            List.of("prices", "orders", "out").forEach(topic -> original.createTopic(topic, 1));
            original.write(List.of(
                    new ProducerRecord<>("prices", null, 1L, "a", 10L),
                    new ProducerRecord<>("orders", null, 2L, "a", 3L)));
            original.cluster().holdFetches(partition -> partition.topic().matches("app-.*-repartition"), 5_000);

            original.deploy(join());
            shadow.deploy(join());
            original.runUntilQuiet(3_000);

            assertThat(shadow.read(new ShadowTopics(shadow.id()).copyOf("out")))
                    .hasSize(1)
                    .isEqualTo(original.read("out"));
        }
    }

    @Test
    void tableIsBusyAndFarBehindInTime_shadowJoinsOnceTheOriginalHas(@TempDir Path directory) {
        try (var original = new SimulatedApp(join(), new Properties(), directory, 1);
                SimulatedApp shadow = original.addApplication(
                        "shadow", join(), Map.of(StreamsConfig.SHADOW_OF_CONFIG, original.id()))) {
            List.of("prices", "orders", "out").forEach(topic -> original.createTopic(topic, 1));
            original.write(List.of(
                    new ProducerRecord<>("prices", null, 1L, "a", 10L),
                    new ProducerRecord<>("orders", null, 3_600_000L, "a", 3L)));
            original.deploy(join());
            shadow.deploy(join());

            for (long timestamp = 2; timestamp < 500; timestamp++) {
                original.write(List.of(new ProducerRecord<>("prices", null, timestamp, "b", 1L)));
                original.runFor(20);
            }

            assertThat(shadow.read(new ShadowTopics(shadow.id()).copyOf("out")))
                    .hasSize(1)
                    .isEqualTo(original.read("out"));
        }
    }

    private static Topology join() {
        var builder = new StreamsBuilder();
        builder.<String, Long>stream("orders")
                .repartition()
                .join(
                        builder.table("prices", Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("rows"))),
                        (count, price) -> count * price)
                .to("out");
        return builder.build();
    }
}
