package io.streamwright.inspector;

import static java.util.Objects.requireNonNull;

import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.inspector.GraphLayout.Bounds;
import io.streamwright.inspector.GraphLayout.Edge;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.Diagram;
import io.streamwright.topology.Diagram.Box;
import io.streamwright.topology.Diagram.Kind;
import io.streamwright.topology.TopicRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.elk.core.options.Direction;

/**
 * A topology, laid out on two levels: topics and sub-topologies from left to right, and the operators within each
 * sub-topology from top to bottom.
 *
 * @param edges between topics and sub-topologies
 */
record TopologyView(Bounds bounds, List<Topic> topics, List<SubTopology> subTopologies, List<Edge> edges) {
    // The sizes of the boxes that graph.css fills.
    private static final int TOPIC_WIDTH = 160;
    private static final int TOPIC_HEIGHT = 58;
    private static final int OPERATOR_WIDTH = 220;
    private static final int OPERATOR_HEIGHT = 84;
    private static final int ROW_HEIGHT = 18;

    // The room for the graph on a screen of 1440 by 900.
    private static final double ROOM_WIDTH = 1_090;
    private static final double ROOM_HEIGHT = 600;

    /** How much larger a graph must be drawn from top to bottom, to give up the usual direction. */
    private static final double MIN_GAIN = 1.2;

    static TopologyView of(Topology topology, StreamsConfig config) {
        Diagram diagram = Diagram.of(topology.blueprint());
        TopologyView across = of(diagram, config, Direction.RIGHT);
        TopologyView down = of(diagram, config, Direction.DOWN);
        return down.fittingScale() > MIN_GAIN * across.fittingScale() ? down : across;
    }

    private double fittingScale() {
        return Math.min(1, Math.min(ROOM_WIDTH / bounds.width(), ROOM_HEIGHT / bounds.height()));
    }

    private static TopologyView of(Diagram diagram, StreamsConfig config, Direction direction) {
        GraphLayout layout = GraphLayout.ofSubTopologies(direction);
        Map<Box, String> outerIds = new HashMap<>();
        for (Box topic : diagram.topics()) {
            layout.addBox(topic.id(), TOPIC_WIDTH, TOPIC_HEIGHT);
            outerIds.put(topic, topic.id());
        }
        Map<Integer, GraphLayout> contents = new HashMap<>();
        for (Diagram.Group group : diagram.groups()) {
            GraphLayout content = operatorLayout(diagram, group);
            Bounds size = content.arrange();
            contents.put(group.id(), content);
            layout.addBox(idOf(group), size.width(), size.height());
            group.boxes().forEach(box -> outerIds.put(box, idOf(group)));
        }
        for (Diagram.Arrow arrow : diagram.arrows()) {
            String from = requireNonNull(outerIds.get(arrow.from()));
            String to = requireNonNull(outerIds.get(arrow.to()));
            if (!from.equals(to)) {
                layout.addEdge(from, to);
            }
        }
        Bounds bounds = layout.arrange();
        List<Topic> topics = diagram.topics().stream()
                .map(topic -> new Topic(
                        topic.id(), topic.kind(), fullName(topic, config), topic.name(), layout.bounds(topic.id())))
                .toList();
        List<SubTopology> parts = diagram.groups().stream()
                .map(group -> subTopology(
                        diagram, group, layout.bounds(idOf(group)), requireNonNull(contents.get(group.id()))))
                .toList();
        return new TopologyView(bounds, topics, parts, layout.edges());
    }

    private static GraphLayout operatorLayout(Diagram diagram, Diagram.Group group) {
        GraphLayout layout = GraphLayout.ofOperators();
        List<Box> operators = operatorsOf(group);
        for (Box box : operators) {
            int rows = storesOf(diagram, box).size() + topicsOf(diagram, box).size();
            layout.addBox(box.id(), OPERATOR_WIDTH, OPERATOR_HEIGHT + rows * ROW_HEIGHT);
        }
        diagram.arrows().stream()
                .filter(arrow -> operators.contains(arrow.from()) && operators.contains(arrow.to()))
                .forEach(arrow -> layout.addEdge(arrow.from().id(), arrow.to().id()));
        return layout;
    }

    private static SubTopology subTopology(Diagram diagram, Diagram.Group group, Bounds bounds, GraphLayout content) {
        List<Operator> operators = operatorsOf(group).stream()
                .map(box -> new Operator(
                        box.id(),
                        box.kind(),
                        box.name(),
                        box.site().map(CallSite::call),
                        box.site().map(CallSite::line),
                        storesOf(diagram, box),
                        topicsOf(diagram, box),
                        content.bounds(box.id())))
                .toList();
        return new SubTopology(idOf(group), group.id(), group.isGlobal(), bounds, operators, content.edges());
    }

    private static List<Box> operatorsOf(Diagram.Group group) {
        return group.boxes().stream().filter(box -> box.kind() != Kind.STORE).toList();
    }

    private static List<String> storesOf(Diagram diagram, Box operator) {
        return neighbours(diagram, operator)
                .filter(box -> box.kind() == Kind.STORE)
                .map(Box::name)
                .toList();
    }

    private static List<String> topicsOf(Diagram diagram, Box operator) {
        return neighbours(diagram, operator)
                .filter(diagram.topics()::contains)
                .map(Box::id)
                .toList();
    }

    private static Stream<Box> neighbours(Diagram diagram, Box box) {
        return diagram.arrows().stream()
                .filter(arrow -> arrow.from().equals(box) || arrow.to().equals(box))
                .map(arrow -> arrow.from().equals(box) ? arrow.to() : arrow.from());
    }

    private static String idOf(Diagram.Group group) {
        return "g" + group.id();
    }

    private static String fullName(Box topic, StreamsConfig config) {
        return new TopicRef(topic.name(), topic.kind() == Kind.INTERNAL_TOPIC).resolve(config.applicationId());
    }

    /** The declared name of an internal topic lacks the application id. */
    record Topic(String id, Kind kind, String name, String declaredName, Bounds bounds) {}

    /**
     * A sub-topology. The positions of its operators and edges are relative to its own.
     *
     * @param number as used in task ids
     */
    record SubTopology(
            String id, int number, boolean global, Bounds bounds, List<Operator> operators, List<Edge> edges) {}

    /**
     * A source, processor or sink.
     *
     * @param call the API method that created it
     * @param line the file and line of that call in user code
     * @param topics the ids of the topics that it reads or writes
     */
    record Operator(
            String id,
            Kind kind,
            String name,
            Optional<String> call,
            Optional<String> line,
            List<String> stores,
            List<String> topics,
            Bounds bounds) {}
}
