package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.TopologyDescription;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Under Spring, a bean can reach the topology only by building it before the framework does. */
@Tag("both-libraries")
final class RepeatedBuildTest {
    private final StreamsBuilder builder = new StreamsBuilder();

    @Test
    void nodesAddedToAnEarlyBuild_areInTheLastOne_inTheOrderOfTheCalls() {
        Topology early = builder.build().addSource("first", "a");
        KStream<String, String> stream = builder.stream("b");
        stream.to("b-out");
        builder.build()
                .addSource("third", "c")
                .addStateStore(Stores.keyValueStoreBuilder(
                        Stores.inMemoryKeyValueStore("rows"), Serdes.Long(), Serdes.Long()));
        builder.stream("d");
        stream.process(Ignore::new, Named.as("ignore"), "rows");
        early.addSource("fourth", "e");

        Topology last = builder.build();

        assertThat(last).isSameAs(early);
        assertThat(sourceTopics(last)).containsExactly("a", "b", "c", "e", "d");
        assertThat(last.describe().toString()).contains("ignore (stores: [rows])");
    }

    private static List<String> sourceTopics(Topology topology) {
        return topology.describe().subtopologies().stream()
                .flatMap(part -> part.nodes().stream())
                .filter(TopologyDescription.Source.class::isInstance)
                .flatMap(source -> ((TopologyDescription.Source) source).topicSet().stream())
                .toList();
    }

    private static final class Ignore implements Processor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {}
    }
}
