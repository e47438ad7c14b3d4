package io.streamwright.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.control.OperatorGraph.Node;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Named;
import io.streamwright.kstream.Produced;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;

final class GraphPagesTest {
    private static final StreamsConfig CONFIG =
            new StreamsConfig(Map.of("application.id", "app", "bootstrap.servers", "unused:9092"));

    @Test
    void graph_hasItsStoredText() {
        var builder = new StreamsBuilder();
        builder.<byte[], byte[]>stream("in", Consumed.as("read"))
                .toTable(Named.as("rows"), Materialized.as("kept"))
                .toStream(Named.as("updates"))
                .to("out", Produced.with(Serdes.ByteArray(), Serdes.ByteArray()).withName("write"));

        StateDescription page = Iterables.getOnlyElement(
                GraphPages.of(OperatorGraph.of(builder.build().blueprint(), CONFIG))
                        .values());

        assertThat(page.notes().get(Note.ofNumber("graph.format"))).contains(1L);
        assertThat(page.notes().get(Note.ofText("graph.text")))
                .contains(
                        "node read SOURCE stream   in ;node rows PROCESSOR toTable read kept  ;node updates PROCESSOR toStream rows   ;"
                                + "node write SINK to updates  out ByteArray;table rows TO_TABLE  kept;table updates TO_STREAM rows ;");
    }

    @Test
    void namesHaveSeparators_areReadBack() {
        String odd = "a b;c,d=e\n~f+%ü";
        var graph = new OperatorGraph(
                List.of(new Node(
                        odd,
                        OperatorGraph.Kind.SINK,
                        "",
                        List.of(odd, "x"),
                        Set.of(odd),
                        List.of(TopicRef.external("~t"), TopicRef.internal("t")),
                        odd)),
                List.of(new OperatorGraph.Table(odd, TableOperator.Kind.JOIN, List.of(odd), Optional.of(odd))),
                Set.of(odd));

        assertThat(stored(graph).graph()).contains(graph);
    }

    @Test
    void largeGraph_hasSmallPagesThatASmallerOneRemoves() {
        RecordedState large = stored(chain(20_000, "a"));

        assertThat(large.graph()).contains(chain(20_000, "a"));
        assertThat(large.toEntries().values()).hasSizeGreaterThan(10).allMatch(page -> page.toBytes().length < 33_000);
        assertThat(large.withGraph(Optional.of(chain(1, "a"))).toEntries()).hasSize(1);
    }

    @Test
    void pagesAreOfTwoGraphs_graphIsUnknown() {
        Map<String, StateDescription> pages = new HashMap<>(GraphPages.of(chain(2_000, "a")));
        pages.put("application graph 1", GraphPages.of(chain(2_000, "b")).get("application graph 1"));

        assertThat(GraphPages.read(pages)).isEmpty();
    }

    @Test
    void formatIsLater_graphIsUnknown() {
        Map<String, StateDescription> pages = Maps.transformValues(
                GraphPages.of(chain(1, "a")), page -> page.noting(Note.ofNumber("graph.format"), 2L));

        assertThat(GraphPages.read(pages)).isEmpty();
    }

    private static OperatorGraph chain(int length, String prefix) {
        return new OperatorGraph(
                IntStream.range(0, length)
                        .mapToObj(number -> new Node(
                                prefix + number,
                                OperatorGraph.Kind.PROCESSOR,
                                "peek",
                                List.of(prefix + (number - 1)),
                                Set.of(),
                                List.of(),
                                ""))
                        .toList(),
                List.of(),
                Set.of());
    }

    private static RecordedState stored(OperatorGraph graph) {
        Deployment deployment = Deployment.EMPTY.withState(RecordedState.EMPTY.withGraph(Optional.of(graph)));
        return Deployment.EMPTY
                .with(Lists.transform(
                        Deployment.EMPTY.changesTo(deployment), entry -> Entry.decode(entry.key(), entry.value())))
                .state();
    }
}
