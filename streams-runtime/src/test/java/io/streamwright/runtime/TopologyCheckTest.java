package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import org.junit.jupiter.api.Test;

/** What a look at a program finds before it runs. */
final class TopologyCheckTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @Test
    void programThatWritesTheTopicItReads_isWarnedOfTheLoop() {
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
}
