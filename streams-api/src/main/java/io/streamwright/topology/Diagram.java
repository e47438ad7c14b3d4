package io.streamwright.topology;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A topology as boxes and arrows, independent of the output format.
 *
 * @param groups the sub-topologies, those of global stores last
 * @param topics the boxes outside the groups
 * @param arrows from topic to source, parent to child, processor to store, and sink to topic
 */
public record Diagram(List<Group> groups, List<Box> topics, List<Arrow> arrows) {
    public Diagram {
        groups = List.copyOf(groups);
        topics = List.copyOf(topics);
        arrows = List.copyOf(arrows);
    }

    public static Diagram of(Blueprint topology) {
        Assembly assembly = new Assembly();
        List<Group> groups = Stream.concat(
                        topology.subTopologies().stream().map(part -> assembly.group(part, false)),
                        topology.globals().stream().map(part -> assembly.group(part, true)))
                .toList();
        return new Diagram(groups, assembly.topics, assembly.arrows);
    }

    /** What a box stands for. */
    public enum Kind {
        SOURCE,
        PROCESSOR,
        SINK,
        STORE,
        TOPIC,
        /** A topic that the application creates. The box's name lacks the application id prefix. */
        INTERNAL_TOPIC,
        /** The topics that match a pattern, which is the box's name. */
        TOPIC_PATTERN,
        /** The topics that a sink chooses for each record. */
        CHOSEN_TOPICS
    }

    /**
     * A node, store or topic.
     *
     * @param id unique in the diagram, and made of letters and digits only
     * @param site the call in user code that created a node
     */
    public record Box(String id, Kind kind, String name, Optional<CallSite> site) {
        /** Returns the lines of the box's label: its name, and its source line if known. */
        List<String> label() {
            return Stream.concat(Stream.of(name), site.map(CallSite::line).stream())
                    .toList();
        }
    }

    /** The nodes and stores of a sub-topology. */
    public record Group(int id, boolean isGlobal, List<Box> boxes) {
        public Group {
            boxes = List.copyOf(boxes);
        }

        public String title() {
            return (isGlobal ? "Global sub-topology " : "Sub-topology ") + id;
        }
    }

    public record Arrow(Box from, Box to) {}

    /** Collects boxes and arrows; a topic or store that several nodes use gets one box. */
    private static final class Assembly {
        private final List<Box> topics = new ArrayList<>();
        private final List<Arrow> arrows = new ArrayList<>();
        private final Map<TopicRef, Box> namedTopics = new HashMap<>();
        private int boxCount;

        Group group(SubTopology part, boolean isGlobal) {
            List<Box> boxes = new ArrayList<>();
            Map<String, Box> nodes = new HashMap<>();
            Map<String, Box> stores = new HashMap<>();
            for (TopologyNode node : part.nodes()) {
                Optional<CallSite> site = Optional.ofNullable(part.callSites().get(node.name()));
                Box box = switch (node) {
                    case SourceNode source -> {
                        Box reader = box(boxes, Kind.SOURCE, source.name(), site);
                        inputs(source).forEach(topic -> arrows.add(new Arrow(topic, reader)));
                        yield reader;
                    }
                    case ProcessorNode processor -> {
                        Box user = box(boxes, Kind.PROCESSOR, processor.name(), site);
                        processor.stores().stream()
                                .sorted()
                                .map(store -> stores.computeIfAbsent(
                                        store, name -> box(boxes, Kind.STORE, name, Optional.empty())))
                                .forEach(store -> arrows.add(new Arrow(user, store)));
                        yield user;
                    }
                    case SinkNode sink -> {
                        Box writer = box(boxes, Kind.SINK, sink.name(), site);
                        arrows.add(new Arrow(writer, output(sink)));
                        yield writer;
                    }
                };
                nodes.put(node.name(), box);
            }
            for (TopologyNode node : part.nodes()) {
                Box child = Objects.requireNonNull(nodes.get(node.name()));
                node.parents().forEach(name -> arrows.add(new Arrow(Objects.requireNonNull(nodes.get(name)), child)));
            }
            return new Group(part.id(), isGlobal, boxes);
        }

        private List<Box> inputs(SourceNode source) {
            return source.pattern()
                    .map(pattern -> List.of(box(topics, Kind.TOPIC_PATTERN, pattern.pattern(), Optional.empty())))
                    .orElseGet(() -> source.topics().stream().map(this::topic).toList());
        }

        private Box output(SinkNode sink) {
            return sink.target() instanceof SinkNode.FixedTopic fixed
                    ? topic(fixed.topic())
                    : box(topics, Kind.CHOSEN_TOPICS, "topic chosen per record", Optional.empty());
        }

        private Box topic(TopicRef topic) {
            Kind kind = topic.internal() ? Kind.INTERNAL_TOPIC : Kind.TOPIC;
            return namedTopics.computeIfAbsent(topic, _ -> box(topics, kind, topic.name(), Optional.empty()));
        }

        private Box box(List<Box> owner, Kind kind, String name, Optional<CallSite> site) {
            Box box = new Box("n" + boxCount++, kind, name, site);
            owner.add(box);
            return box;
        }
    }
}
