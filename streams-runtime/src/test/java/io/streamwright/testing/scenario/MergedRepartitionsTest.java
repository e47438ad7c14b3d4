package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KStream;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Instant;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Merging repartition topics changes no result. */
final class MergedRepartitionsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoPathsFromAKeyChange_areBothRepartitioned(boolean changesValues) {
        StreamsBuilder builder = new StreamsBuilder();
        Grouped<String, String> strings = Grouped.with(Serdes.String(), Serdes.String());
        KStream<String, String> rekeyed = builder.stream("S", Consumed.with(Serdes.String(), Serdes.String()))
                .selectKey((key, value) -> "all");
        rekeyed.groupByKey(strings).count();
        rekeyed.merge(changesValues ? rekeyed.mapValues(value -> value) : rekeyed.filter((key, value) -> true))
                .groupByKey(strings)
                .count()
                .toStream()
                .to("out");
        Properties settings = new Properties();
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, "all");

        try (var driver = new TopologyTestDriver(builder.build(settings), settings, Instant.EPOCH, Map.of("S", 2))) {
            for (int index = 0; index < 10; index++) {
                driver.createInputTopic("S", new StringSerializer(), new StringSerializer())
                        .pipeInput("k" + index, "x");
            }

            assertThat(driver.createOutputTopic("out", new StringDeserializer(), new LongDeserializer())
                            .readKeyValuesToMap())
                    .isEqualTo(Map.of("all", 20L));
        }
    }

    @Test
    void sinkThatMovesBehindTheSharedTopic_stillGetsNullKeys() {
        try (Scenario scenario = new Scenario(
                builder -> {
                    KStream<String, String> rekeyed = builder.<String, String>stream("S")
                            .<String>selectKey((key, value) -> null)
                            .filter((key, value) -> true);
                    rekeyed.groupByKey().count();
                    rekeyed.to("out");
                },
                StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
                "all")) {
            assertThat(scenario.after("S(a,x)@1")).containsExactly("null=x@1");
        }
    }
}
