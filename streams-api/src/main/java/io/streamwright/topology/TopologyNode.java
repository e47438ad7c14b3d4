package io.streamwright.topology;

import java.util.List;

/** A named node of a topology. */
public sealed interface TopologyNode permits SourceNode, ProcessorNode, SinkNode {

    /** Returns the name, unique within the topology. */
    String name();

    /** Returns the names of the nodes that forward to this one, in the order in which they were given; empty for a source. */
    List<String> parents();

    /** Calls the visitor method for this node type. */
    <R> R match(Cases<R> cases);

    /** A visitor with one method for each node type. */
    interface Cases<R> {
        /** Visits a source. */
        R source(SourceNode node);

        /** Visits a processor. */
        R processor(ProcessorNode node);

        /** Visits a sink. */
        R sink(SinkNode node);
    }
}
