package io.streamwright;

import io.streamwright.processor.TopicNameExtractor;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An immutable description of a {@link Topology}. Its {@code toString()} output is identical to that of Kafka Streams
 * for the same topology.
 */
public interface TopologyDescription {

    /** Returns the sub-topologies, ordered by id. */
    Set<Subtopology> subtopologies();

    /** Returns the stores of which every instance of the application holds a full copy, by id. */
    Set<GlobalStore> globalStores();

    /** A connected part of the topology: what one task runs. */
    interface Subtopology {
        /** Returns the sub-topology's id, as used in task ids. */
        int id();

        /** Returns the nodes, those with the most descendants first. */
        Set<Node> nodes();
    }

    /** A store that reads a whole topic into every instance of the application. */
    interface GlobalStore {
        /** Returns the source that reads the topic. */
        Source source();

        /** Returns the processor that keeps the store up to date. */
        Processor processor();

        /** Returns the id, drawn from the same sequence as sub-topology ids. */
        int id();
    }

    /** A source, processor or sink of the topology, with its upstream and downstream nodes. */
    interface Node {
        /** Returns the name, unique within the topology. */
        String name();

        /** Returns the nodes that forward to this one; empty for a source. */
        Set<Node> predecessors();

        /** Returns the nodes that this one forwards to; empty for a sink. */
        Set<Node> successors();
    }

    /** A node that reads topics. */
    interface Source extends Node {
        /** Returns the names of the topics it reads; null if a pattern selects them. */
        @Nullable
        Set<String> topicSet();

        /** Returns the pattern that selects the topics it reads; null if they are named. */
        @Nullable
        Pattern topicPattern();
    }

    /** A node that runs a processor. */
    interface Processor extends Node {
        /** Returns the names of the stores it may use. */
        Set<String> stores();
    }

    /** A node that writes topics. */
    interface Sink extends Node {
        /** Returns the topic it writes; null if an extractor chooses the topic of each record. */
        @Nullable
        String topic();

        /** Returns the extractor that chooses each record's topic; null if all records go to one topic. */
        @Nullable
        TopicNameExtractor<?, ?> topicNameExtractor();
    }
}
