package io.streamwright.porting;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.AutoOffsetReset;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/** Pins what the manual says about differences that ported code can meet. */
final class DocumentedDifferencesTest {

    @Test
    void windowsPastTheirRetention_areNotListed() {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(Serdes.String(), Serdes.String()))
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(5), Duration.ofMinutes(1))
                        .advanceBy(Duration.ofMinutes(2)))
                .count(Materialized.as("counts"));
        try (var driver = new TopologyTestDriver(builder.build())) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            List.of(60, 62, 64).forEach(minute -> input.pipeInput("a", "a", minute * 60_000L));

            try (var windows = driver.getWindowStore("counts").all()) {
                assertThat(windows)
                        .toIterable()
                        .extracting(row -> row.key.window().start() / 60_000)
                        .containsExactly(60L, 62L, 64L);
            }
        }
    }

    @Test
    @SuppressWarnings("deprecation") // null selects the deprecated overloads
    void nullResetPolicy_isNotAmbiguous() {
        assertThat(Consumed.with(null, null, null, null).withOffsetResetPolicy(null))
                .isEqualTo(Consumed.with(null, null));
        assertThat(Consumed.with(Topology.AutoOffsetReset.LATEST)).isEqualTo(Consumed.with(AutoOffsetReset.latest()));
    }
}
