package io.streamwright;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.kstream.Materialized;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.Stores;
import io.streamwright.topology.Diagram;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

final class TopologyDiagramTest {
    private static final String MARKUP = "<b>\"]);\n%%`*x*`&lt;\\N#1;";

    private static Topology counting() {
        return new Topology()
                .addSource("read", "in")
                .addProcessor("count", Ignore::new, "read")
                .addStateStore(
                        Stores.keyValueStoreBuilder(Stores.inMemoryKeyValueStore("sums"), Serdes.Long(), Serdes.Long()),
                        "count")
                .addSink("write", "out", "count");
    }

    private static String withoutLineNumbers(String diagram) {
        return diagram.replaceAll("TopologyDiagramTest\\.java:\\d+", "LINE");
    }

    @Test
    void toMermaid_showsTopicsNodesAndStores() {
        assertThat(withoutLineNumbers(counting().toMermaid())).isEqualTo("""
                flowchart TB
                  n1[/"in"/]
                  n5[/"out"/]
                  subgraph g0 ["Sub-topology 0"]
                    n0("read<br>LINE")
                    n2("count<br>LINE")
                    n3[("sums")]
                    n4("write<br>LINE")
                  end
                  n1 --> n0
                  n2 -.- n3
                  n4 --> n5
                  n0 --> n2
                  n2 --> n4
                """);
    }

    @Test
    void toDot_showsTopicsNodesAndStores() {
        assertThat(withoutLineNumbers(counting().toDot())).isEqualTo("""
                digraph topology {
                  n1 [label="in", shape=cds];
                  n5 [label="out", shape=cds];
                  subgraph cluster_0 {
                    label="Sub-topology 0";
                    n0 [label="read\\nLINE", shape=box, style=rounded];
                    n2 [label="count\\nLINE", shape=box, style=rounded];
                    n3 [label="sums", shape=cylinder];
                    n4 [label="write\\nLINE", shape=box, style=rounded];
                  }
                  n1 -> n0;
                  n2 -> n3 [style=dotted, dir=none];
                  n4 -> n5;
                  n0 -> n2;
                  n2 -> n4;
                }
                """);
    }

    @Test
    void markupInAName_isEscaped() {
        Topology topology = new Topology().addSource(MARKUP, "in");

        assertThat(topology.toMermaid())
                .contains("(\"#60;b#62;#34;#93;#41;#59;#10;#37;#37;#96;#42;x#42;#96;#38;lt#59;#92;N#35;1#59;<br>");
        assertThat(topology.toDot()).contains("[label=\"&lt;b&gt;\\\"]); %%`*x*`&amp;lt;\\\\N#1;\\n");
    }

    @Test
    void formulaOrIconInAName_isSplitInvisibly() {
        assertThat(new Topology().addSource("$$fa:fa-user", "in").toMermaid())
                .contains("\"#36;#8288;#36;fa#58;#8288;fa-user<br>");
    }

    @Test
    void repartitionTopic_joinsTwoSubTopologies() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Pattern.compile("in-.*"))
                .groupBy((key, value) -> value)
                .count(Materialized.as("counts"))
                .toStream()
                .to((key, value, context) -> "out");
        builder.globalTable("rates");

        Diagram diagram = Diagram.of(builder.build().blueprint());

        assertThat(diagram.groups())
                .map(Diagram.Group::title)
                .containsExactly("Sub-topology 0", "Sub-topology 1", "Global sub-topology 2");
        assertThat(diagram.topics())
                .map(topic -> topic.kind() + " " + topic.name())
                .containsExactly(
                        "TOPIC_PATTERN in-.*",
                        "INTERNAL_TOPIC counts-repartition",
                        "CHOSEN_TOPICS topic chosen per record",
                        "TOPIC rates");
        Diagram.Box repartition = diagram.topics().get(1);
        assertThat(diagram.arrows()).filteredOn("to", repartition).hasSize(1);
        assertThat(diagram.arrows()).filteredOn("from", repartition).hasSize(1);
        assertThat(diagram.groups().stream().flatMap(group -> group.boxes().stream()))
                .filteredOn(box -> box.kind() != Diagram.Kind.STORE)
                .allSatisfy(box -> assertThat(box.site().orElseThrow().line()).startsWith("TopologyDiagramTest.java:"));
    }

    @Test
    void node_isLabelledWithTheLineThatAddedIt() {
        int line = new Throwable().getStackTrace()[0].getLineNumber();
        Topology topology = new Topology().addSource("read", "in");

        assertThat(topology.toMermaid()).contains("read<br>TopologyDiagramTest.java:" + (line + 1) + "\"");
    }

    private static final class Ignore implements Processor<Object, Object, Object, Object> {
        @Override
        public void process(Record<Object, Object> record) {}
    }
}
