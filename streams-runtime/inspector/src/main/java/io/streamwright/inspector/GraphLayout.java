package io.streamwright.inspector;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.eclipse.elk.alg.layered.LayeredLayoutProvider;
import org.eclipse.elk.alg.layered.options.CycleBreakingStrategy;
import org.eclipse.elk.alg.layered.options.FixedAlignment;
import org.eclipse.elk.alg.layered.options.LayeredOptions;
import org.eclipse.elk.alg.layered.options.OrderingStrategy;
import org.eclipse.elk.core.data.LayoutMetaDataService;
import org.eclipse.elk.core.math.ElkPadding;
import org.eclipse.elk.core.options.Direction;
import org.eclipse.elk.core.util.NullElkProgressMonitor;
import org.eclipse.elk.graph.ElkEdge;
import org.eclipse.elk.graph.ElkEdgeSection;
import org.eclipse.elk.graph.ElkNode;
import org.eclipse.elk.graph.util.ElkGraphUtil;

/**
 * Places the boxes of a directed graph in layers and routes its edges, with the Eclipse Layout Kernel. Lengths are in
 * CSS pixels. Confined to one thread: add boxes and edges, call {@link #arrange}, then read the positions.
 */
final class GraphLayout {
    static {
        LayoutMetaDataService.initElkReflect();
    }

    private final ElkNode graph = ElkGraphUtil.createGraph();
    private final Map<String, ElkNode> boxes = new HashMap<>();
    private final Map<Ends, ElkEdge> edges = new LinkedHashMap<>();

    private GraphLayout(Direction direction, double layerGap, double boxGap, ElkPadding padding) {
        graph.setProperty(LayeredOptions.DIRECTION, direction)
                .setProperty(LayeredOptions.SPACING_NODE_NODE_BETWEEN_LAYERS, layerGap)
                .setProperty(LayeredOptions.SPACING_EDGE_NODE_BETWEEN_LAYERS, 16.0)
                .setProperty(LayeredOptions.SPACING_NODE_NODE, boxGap)
                .setProperty(LayeredOptions.PADDING, padding)
                .setProperty(LayeredOptions.CONSIDER_MODEL_ORDER_STRATEGY, OrderingStrategy.NODES_AND_EDGES)
                .setProperty(LayeredOptions.CYCLE_BREAKING_STRATEGY, CycleBreakingStrategy.DEPTH_FIRST)
                .setProperty(LayeredOptions.NODE_PLACEMENT_BK_FIXED_ALIGNMENT, FixedAlignment.BALANCED);
    }

    /** Returns a top-down layout with room for a title. */
    static GraphLayout ofOperators() {
        GraphLayout layout = new GraphLayout(Direction.DOWN, 24, 16, new ElkPadding(40, 14, 14, 14));
        // Chains that share only a store stand side by side.
        layout.graph.setProperty(LayeredOptions.SEPARATE_CONNECTED_COMPONENTS, false);
        return layout;
    }

    static GraphLayout ofSubTopologies(Direction direction) {
        return new GraphLayout(direction, 36, 24, new ElkPadding(20));
    }

    void addBox(String id, double width, double height) {
        ElkNode box = ElkGraphUtil.createNode(graph);
        box.setDimensions(width, height);
        boxes.put(id, box);
    }

    /** Connects two boxes, unless they are connected in this direction already. */
    void addEdge(String from, String to) {
        edges.computeIfAbsent(new Ends(from, to), _ -> ElkGraphUtil.createSimpleEdge(box(from), box(to)));
    }

    /** Computes the layout, and returns the bounds of the whole graph. */
    Bounds arrange() {
        new LayeredLayoutProvider().layout(graph, new NullElkProgressMonitor());
        return boundsOf(graph);
    }

    Bounds bounds(String id) {
        return boundsOf(box(id));
    }

    List<Edge> edges() {
        List<Edge> routed = new ArrayList<>();
        edges.forEach((ends, edge) -> {
            ElkEdgeSection line = edge.getSections().getFirst();
            List<Point> points = new ArrayList<>();
            points.add(new Point(line.getStartX(), line.getStartY()));
            line.getBendPoints().forEach(bend -> points.add(new Point(bend.getX(), bend.getY())));
            points.add(new Point(line.getEndX(), line.getEndY()));
            routed.add(new Edge(ends.from(), ends.to(), points));
        });
        return routed;
    }

    private ElkNode box(String id) {
        return requireNonNull(boxes.get(id), id);
    }

    private static Bounds boundsOf(ElkNode node) {
        return new Bounds(node.getX(), node.getY(), node.getWidth(), node.getHeight());
    }

    /** A rectangle, relative to the top left corner of its graph. */
    record Bounds(double x, double y, double width, double height) {}

    record Point(double x, double y) {}

    record Edge(String from, String to, List<Point> points) {}

    private record Ends(String from, String to) {}
}
