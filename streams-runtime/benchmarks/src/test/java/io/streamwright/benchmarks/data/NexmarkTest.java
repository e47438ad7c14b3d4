package io.streamwright.benchmarks.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.VerifyException;
import io.streamwright.StreamsBuilder;
import io.streamwright.benchmarks.dsl.Merging;
import io.streamwright.benchmarks.dsl.NexmarkQueries;
import io.streamwright.testing.TopologyTestDriver;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class NexmarkTest {
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "UNIQUE_KEYS|LARGE_(JOIN|SESSIONS)|Q\\d+")
    void checkAcceptsTheResultsOfTheTopology_butNoWrongOrMissingOne(Pipeline query) {
        var input = new Nexmark(query, List.of(5_000L, 4_200L, 4_900L, 4_600L));
        var builder = new StreamsBuilder();
        NexmarkQueries.addTo(builder, query, "in", "out", Nexmark.GRACE, Merging.UNDECLARED);
        List<ConsumerRecord<byte[], byte[]>> output = new ArrayList<>();
        try (var driver = new TopologyTestDriver(builder.build())) {
            var events = driver.createInputTopic("in", new ByteArraySerializer(), new ByteArraySerializer());
            driver.commitByHand();
            input.generate(events::pipeInput, events::pipeInput);
            driver.commitEachRecord();
            driver.createOutputTopic("out", new ByteArrayDeserializer(), new ByteArrayDeserializer())
                    .readKeyValuesToList()
                    .forEach(result -> output.add(new ConsumerRecord<>("out", 0, 0, result.key, result.value)));
        }

        assertThat(input.check(output)).isStrictlyBetween(4_200L, 5_000L);

        byte[] lastKey = output.getLast().key();
        output.set(output.size() - 1, new ConsumerRecord<>("out", 0, 0, lastKey, Nexmark.bytes(-1)));
        assertThatThrownBy(() -> input.check(output)).isInstanceOf(VerifyException.class);
        output.set(output.size() - 1, new ConsumerRecord<>("out", 0, 0, lastKey, null));
        assertThatThrownBy(() -> input.check(output)).isInstanceOf(VerifyException.class);
    }
}
