package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

/** The checks of a topology before it runs. */
final class TopologyCheckTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @Test
    void topologyThatWritesTheTopicItReads_isWarnedOfTheLoop() {
        builder.<String, String>stream("in").toTable().toStream().to("in");

        assertThat(TopologyCheck.loops(builder.build().blueprint()))
                .singleElement()
                .asString()
                .contains("topic in is written by KSTREAM-SINK-")
                .contains("(KStream.to at TopologyCheckTest.")
                .contains("(StreamsBuilder.stream at TopologyCheckTest.");
    }

    @Test
    void repartitionTopic_isNoLoop() {
        builder.<String, String>stream("in")
                .groupBy((key, value) -> value)
                .count()
                .toStream()
                .to("out");

        assertThat(TopologyCheck.loops(builder.build().blueprint())).isEmpty();
    }

    @Test
    void topicBetweenTwoStages_isNoLoop() {
        builder.stream("in").to("middle");
        builder.stream("middle").to("out");

        assertThat(TopologyCheck.loops(builder.build().blueprint())).isEmpty();
    }

    @Test
    void cycleThroughSeveralTopicsAndAPattern_isALoop() {
        builder.stream("a").repartition().to("b1");
        builder.stream(Pattern.compile("b.")).to("a");

        assertThat(TopologyCheck.loops(builder.build().blueprint())).hasSize(2);
    }

    @Test
    void storesAndGroupingsWithoutSerdes_areAllNamedByTheConstructor() {
        var grouped = builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey();
        grouped.aggregate(() -> 0, (key, value, sum) -> sum, Materialized.as("first"));
        grouped.aggregate(() -> 0, (key, value, sum) -> sum, Materialized.as("second"))
                .groupBy(KeyValue::pair, Grouped.with("regrouped", Serdes.String(), null))
                .count();
        var config = new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "memory:serdes"));

        assertThatThrownBy(() -> new StreamsApp(builder.build(), config))
                .isInstanceOf(TopologyException.class)
                .hasMessageContainingAll(
                        "store first of",
                        "store second of",
                        "node KSTREAM-SINK-",
                        "KGroupedStream.aggregate at TopologyCheckTest.");
    }
}
