package io.streamwright.benchmarks.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.VerifyException;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.dsl.ShopRevenue;
import io.streamwright.testing.TopologyTestDriver;
import java.util.List;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ShopTest {
    private static final List<String> TOPICS = List.of("orders", "products", "customers");
    private static final Shop SHOP = new Shop(1_200);

    @Test
    void resultsOfTheTopology_areAccepted() {
        assertThat(SHOP.check(process(Set.of()))).isEqualTo(SHOP.steps());
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "customers"})
    void lostDeletions_areRefused(String topic) {
        var output = process(Set.of(topic));

        assertThatThrownBy(() -> SHOP.check(output)).isInstanceOf(VerifyException.class);
    }

    private static List<ConsumerRecord<byte[], byte[]>> process(Set<String> topicsWithoutDeletions) {
        var builder = new StreamsBuilder();
        ShopRevenue.addTo(builder, TOPICS, "out");
        try (var driver = new TopologyTestDriver(builder.build())) {
            List<Dataset.Sink> sinks = TOPICS.stream()
                    .map(topic -> sink(driver, topic, topicsWithoutDeletions.contains(topic)))
                    .toList();
            driver.commitByHand();
            SHOP.generate(sinks.get(0), sinks.get(1));
            SHOP.generateThird(sinks.get(2));
            driver.commitEachRecord();
            return driver
                    .createOutputTopic("out", new ByteArrayDeserializer(), new ByteArrayDeserializer())
                    .readKeyValuesToList()
                    .stream()
                    .map(result -> new ConsumerRecord<>("out", 0, 0, result.key, result.value))
                    .toList();
        }
    }

    private static Dataset.Sink sink(TopologyTestDriver driver, String topic, boolean losesDeletions) {
        var input = driver.createInputTopic(topic, new ByteArraySerializer(), new ByteArraySerializer());
        return (key, value, timeMs) -> {
            if (value != null || !losesDeletions) {
                input.pipeInput(key, value, timeMs);
            }
        };
    }
}
